package io.tidemark.pipeline.maintenance.keyset;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.keyset.Generation;
import io.tidemark.crypto.keyset.RecipientKind;
import io.tidemark.crypto.keyset.SealingKeyset;
import io.tidemark.pipeline.catalog.RepositoryMarker;
import io.tidemark.pipeline.config.Requirement;
import io.tidemark.pipeline.failure.Busy;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.pipeline.failure.StoreFailed;
import io.tidemark.pipeline.failure.TidemarkException;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.keys.GenerationCopy;
import io.tidemark.pipeline.keys.GenerationMaker;
import io.tidemark.pipeline.keys.GenerationStore;
import io.tidemark.pipeline.keys.KeysetAccess;
import io.tidemark.pipeline.keys.OpenedKeyset;
import io.tidemark.pipeline.keys.RecipientChoice;
import io.tidemark.pipeline.maintenance.init.Initialise;
import io.tidemark.sinks.StoreException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Adds a new sealing key to the cluster's keyset, or makes the same keys available to other recipients. Both create a new
 * generation of the keyset. It is put into the first required repository, and this put decides between runs that start at once:
 * the loser reads again and starts again. Then the same bytes are copied to the other repositories. A node uses the new key in
 * a repository as soon as it finds the generation there.
 *
 * <p>If a run was killed between two repositories, the next run completes it and does not make another key.
 *
 * <p>Source: docs/FORMAT.md.
 */
public final class KeysetRotation {
    private static final int MOST_ATTEMPTS = 5;
    private static final int REACH = 1000;

    private final KeysetAccess access;
    private final GenerationMaker maker;

    public KeysetRotation(KeysetAccess access, GenerationMaker maker) {
        this.access = access;
        this.maker = maker;
    }

    /**
     * @param roots the first required one decides. They must exist already
     * @return fails with {@link UsageError} (recipients), {@link Busy} (other runs won several times), {@link StoreFailed} (a
     *     required repository did not get the generation: run the command again), and with errors of keys and stores
     */
    public Mono<RotationReport> run(List<KeyRoot> roots, Initialise.RecoveryKey recoveryKey) {
        return make(roots, new Order(Keys.ONE_MORE, recoveryKey));
    }

    /**
     * Makes the same keys available to the configured recipients, and to nobody else. If that is so already, no generation is
     * made. Otherwise like {@link #run}.
     */
    public Mono<RotationReport> changeRecipients(List<KeyRoot> roots, Initialise.RecoveryKey recoveryKey) {
        return make(roots, new Order(Keys.THE_SAME, recoveryKey));
    }

    /** Which keys the new generation contains. */
    private enum Keys {
        ONE_MORE,
        THE_SAME
    }

    private record Order(Keys keys, Initialise.RecoveryKey recoveryKey) {}

    private Mono<RotationReport> make(List<KeyRoot> roots, Order order) {
        KeyRoot deciding = roots.stream()
                .filter(root -> root.requirement() == Requirement.REQUIRED)
                .findFirst()
                .orElse(roots.get(0));
        List<KeyRoot> others = roots.stream().filter(root -> root != deciding).toList();
        return deciding.marker().flatMap(marker -> attempt(new Deciding(deciding, marker, others), order, 1));
    }

    private Mono<RotationReport> attempt(Deciding deciding, Order order, int attempt) {
        return Mono.usingWhen(
                access.open(deciding.root().store(), deciding.marker()),
                opened -> spread(deciding, opened.generation().number())
                        .flatMap(spread -> isDone(order, opened.generation(), spread, attempt)
                                .flatMap(done -> done
                                        ? Mono.just(report(
                                                spread.copied() > 0
                                                        ? RotationReport.Outcome.COMPLETED
                                                        : RotationReport.Outcome.UNCHANGED,
                                                opened.generation(),
                                                opened.keyset(),
                                                spread))
                                        : next(deciding, opened, order, attempt))),
                opened -> Mono.fromRunnable(opened::close));
    }

    /**
     * Returns whether the existing generation already is what this run should make: an earlier, interrupted run has made it, or
     * nothing has to change.
     */
    private Mono<Boolean> isDone(Order order, Generation there, Spread spread, int attempt) {
        return switch (order.keys()) {
            case ONE_MORE -> Mono.just(attempt == 1 && spread.copied() > 0);
            case THE_SAME ->
                new RecipientStandings(maker.recipients())
                        .among(there.recipients())
                        .map(standings -> standings.size() == there.recipients().size()
                                && standings.stream()
                                        .allMatch(one -> one.standing() == RecipientChoice.Standing.RECIPIENT));
        };
    }

    private Mono<RotationReport> next(Deciding deciding, OpenedKeyset opened, Order order, int attempt) {
        requireRecipients(opened.generation(), order.recoveryKey());
        // This fails if this node has already used a higher generation here: the repository was then rolled back.
        opened.sealing();
        return Mono.using(
                () -> switch (order.keys()) {
                    case ONE_MORE -> opened.keyset().withNewPrimary();
                    case THE_SAME -> SealingKeyset.parse(opened.keyset().json());
                },
                keyset -> free(deciding, opened.generation().number())
                        .flatMap(number -> maker.make(keyset, deciding.marker().cluster(), number))
                        .flatMap(made -> GenerationStore.put(deciding.root().store(), made.number(), made.toJson())
                                .flatMap(outcome -> outcome == GenerationStore.Outcome.TAKEN
                                        ? again(deciding, order, attempt)
                                        : spread(deciding, made.number())
                                                .map(spread -> report(
                                                        switch (order.keys()) {
                                                            case ONE_MORE -> RotationReport.Outcome.ROTATED;
                                                            case THE_SAME -> RotationReport.Outcome.READDRESSED;
                                                        },
                                                        made,
                                                        keyset,
                                                        spread)))));
    }

    private Mono<RotationReport> again(Deciding deciding, Order order, int attempt) {
        return attempt >= MOST_ATTEMPTS
                ? Mono.error(new Busy("other rotations of this cluster won " + MOST_ATTEMPTS + " times in a row"))
                : Mono.defer(() -> attempt(deciding, order, attempt + 1));
    }

    /**
     * Returns the lowest higher number that is free in all repositories. So a file that somebody put under a number does not
     * stop the rotation.
     */
    private Mono<Integer> free(Deciding deciding, int above) {
        return Flux.fromIterable(deciding.all())
                .transform(inTurn(
                        root -> access.numbers(root.store())
                                .onErrorResume(
                                        StoreException.class,
                                        failure -> root == deciding.root() ? Mono.error(failure) : Mono.empty()),
                        1))
                .collect(HashSet<Integer>::new, Set::addAll)
                .map(taken -> {
                    for (int number = above + 1; number <= above + REACH; number++) {
                        if (!taken.contains(number)) {
                            return number;
                        }
                    }
                    throw new IntegrityFailed(
                            "no generation number from " + (above + 1) + " to " + (above + REACH) + " is free",
                            "somebody has put files into keys/: `tidemark keys status` lists them");
                });
    }

    /**
     * Copies all generations up to {@code last} to the other repositories. If an optional repository cannot be reached, it is
     * reported as behind.
     */
    private Mono<Spread> spread(Deciding deciding, int last) {
        GenerationCopy copy = new GenerationCopy(access, deciding.root().store(), deciding.marker());
        List<RotationReport.Behind> behind = new ArrayList<>();
        return Flux.fromIterable(deciding.others())
                .transform(inTurn(
                        root -> requireSameCluster(deciding, root)
                                .thenMany(copy.run(root.store(), last))
                                .count()
                                .onErrorResume(failure -> root.requirement() == Requirement.OPTIONAL, failure -> {
                                    behind.add(new RotationReport.Behind(
                                            root.name(), String.valueOf(failure.getMessage())));
                                    return Mono.just(0L);
                                })
                                .onErrorMap(failure -> unreached(root, last, failure)),
                        1))
                .reduce(0L, Long::sum)
                .map(copied -> new Spread(copied, behind));
    }

    private static Mono<Void> requireSameCluster(Deciding deciding, KeyRoot root) {
        return root.marker()
                .flatMap(marker -> marker.cluster().equals(deciding.marker().cluster())
                        ? Mono.empty()
                        : Mono.error(new IntegrityFailed(root.describe() + " belongs to cluster " + marker.cluster()
                                + ", " + deciding.root().describe() + " to "
                                + deciding.marker().cluster())));
    }

    private static Throwable unreached(KeyRoot root, int last, Throwable failure) {
        if (failure instanceof TidemarkException) {
            return failure;
        }
        return new StoreFailed(
                root.describe() + " has not got keyset generation " + last + ": " + failure.getMessage(),
                "run the command again when it can be reached: it completes what this one began",
                failure);
    }

    private void requireRecipients(Generation before, Initialise.RecoveryKey recoveryKey) {
        boolean had = before.recipients().stream().anyMatch(recipient -> recipient.kind() == RecipientKind.RECOVERY);
        boolean has = maker.recipients().stream().anyMatch(choice -> choice.use() == RecipientChoice.Use.RECOVERY);
        if (had && !has && recoveryKey == Initialise.RecoveryKey.REQUIRED) {
            throw new UsageError(
                    "generation " + before.number()
                            + " has a recovery key among its recipients, keys.recipients has none",
                    "name its public half in keys.recipients; --without-recovery-key goes on without, and then the loss "
                            + "of the daily keys is the loss of what is sealed from now on");
        }
        if (maker.recipients().stream().noneMatch(choice -> choice.use() == RecipientChoice.Use.DAILY)) {
            throw new UsageError(
                    "keys.recipients names no key provider: nobody could archive",
                    "add `- { provider: NAME }`, as it was for generation " + before.number());
        }
    }

    private static RotationReport report(
            RotationReport.Outcome outcome, Generation generation, SealingKeyset keyset, Spread spread) {
        return new RotationReport(
                outcome, generation.number(), keyset.newestFirst().size(), generation.recipients(), spread.behind());
    }

    private record Deciding(KeyRoot root, RepositoryMarker marker, List<KeyRoot> others) {
        List<KeyRoot> all() {
            List<KeyRoot> all = new ArrayList<>(others);
            all.add(0, root);
            return all;
        }
    }

    private record Spread(long copied, List<RotationReport.Behind> behind) {}
}
