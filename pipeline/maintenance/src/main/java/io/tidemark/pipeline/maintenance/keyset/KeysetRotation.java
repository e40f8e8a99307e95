package io.tidemark.pipeline.maintenance.keyset;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.keyset.Generation;
import io.tidemark.crypto.keyset.RecipientKind;
import io.tidemark.crypto.keyset.SealingKeyset;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.failure.Busy;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.GenerationCopy;
import io.tidemark.pipeline.keys.GenerationMaker;
import io.tidemark.pipeline.keys.GenerationStore;
import io.tidemark.pipeline.keys.KeysetAccess;
import io.tidemark.pipeline.keys.OpenedKeyset;
import io.tidemark.pipeline.keys.RecipientChoice;
import io.tidemark.pipeline.maintenance.init.Initialise;
import io.tidemark.pipeline.maintenance.keyset.RotationReport.Outcome;
import io.tidemark.pipeline.repository.catalog.RepositoryMarker;
import io.tidemark.sinks.StoreException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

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
    public RotationReport run(List<KeyRoot> roots, Initialise.RecoveryKey recoveryKey) {
        return make(roots, Keys.ONE_MORE, recoveryKey);
    }

    /**
     * Makes the keys available to the configured recipients, and to nobody else. If that is so already, no generation is made.
     * If a recipient is removed, there is a new key too, because that recipient has all the others. Otherwise like {@link #run}.
     */
    public RotationReport changeRecipients(List<KeyRoot> roots, Initialise.RecoveryKey recoveryKey) {
        return make(roots, Keys.THE_SAME_UNLESS_SOMEBODY_LEAVES, recoveryKey);
    }

    /** Which keys the new generation contains. */
    private enum Keys {
        ONE_MORE,
        THE_SAME_UNLESS_SOMEBODY_LEAVES
    }

    private RotationReport make(List<KeyRoot> roots, Keys keys, Initialise.RecoveryKey recoveryKey) {
        KeyRoot deciding = roots.stream()
                .filter(root -> root.requirement() == Requirement.REQUIRED)
                .findFirst()
                .orElse(roots.get(0));
        List<KeyRoot> others =
                roots.stream().filter(root -> !root.equals(deciding)).toList();
        RepositoryMarker marker = deciding.marker();
        for (int attempt = 1; attempt <= MOST_ATTEMPTS; attempt++) {
            try (OpenedKeyset opened = await(access.open(deciding.store(), marker))) {
                Generation there = opened.generation();
                Spread spread = spread(deciding, marker, others, there.number());
                // An earlier, interrupted run may have made what this one should make, or nothing has to change.
                if ((keys != Keys.ONE_MORE || attempt == 1 && spread.copied() > 0) && hasConfiguredRecipients(there)) {
                    return report(
                            spread.copied() > 0 ? Outcome.COMPLETED : Outcome.UNCHANGED,
                            there,
                            opened.keyset(),
                            spread);
                }
                requireRecipients(there, recoveryKey);
                // This fails if this node has already used a higher generation here: the repository was then rolled
                // back.
                opened.sealing();
                boolean rotates = keys == Keys.ONE_MORE || losesRecipient(there);
                try (SealingKeyset keyset = rotates
                        ? opened.keyset().withNewPrimary()
                        : SealingKeyset.parse(opened.keyset().json())) {
                    Generation made = maker.make(keyset, marker.cluster(), free(deciding, others, there.number()));
                    if (await(GenerationStore.put(deciding.store(), made.number(), made.toJson()))
                            != GenerationStore.Outcome.TAKEN) {
                        return report(
                                rotates ? Outcome.ROTATED : Outcome.READDRESSED,
                                made,
                                keyset,
                                spread(deciding, marker, others, made.number()));
                    }
                }
            }
        }
        throw new Busy("other rotations of this cluster won " + MOST_ATTEMPTS + " times in a row");
    }

    private boolean losesRecipient(Generation generation) {
        return generation.recipients().stream()
                .anyMatch(recipient -> maker.recipients().stream()
                        .noneMatch(choice ->
                                await(choice.standing(List.of(recipient))) == RecipientChoice.Standing.RECIPIENT));
    }

    private boolean hasConfiguredRecipients(Generation generation) {
        List<RecipientStanding> standings = RecipientStanding.of(maker.recipients(), generation.recipients());
        return standings.size() == generation.recipients().size()
                && standings.stream().allMatch(one -> one.standing() == RecipientChoice.Standing.RECIPIENT);
    }

    /**
     * Returns the lowest higher number that is free in all repositories. So a file that somebody put under a number does not
     * stop the rotation.
     */
    private int free(KeyRoot deciding, List<KeyRoot> others, int above) {
        Set<Integer> taken = new HashSet<>(await(access.numbers(deciding.store())));
        others.forEach(root -> awaitOptional(access.numbers(root.store()).onErrorComplete(StoreException.class))
                .ifPresent(taken::addAll));
        for (int number = above + 1; number <= above + REACH; number++) {
            if (!taken.contains(number)) {
                return number;
            }
        }
        throw new IntegrityFailed(
                "no generation number from " + (above + 1) + " to " + (above + REACH) + " is free",
                "somebody has put files into keys/: `tidemark keys status` lists them");
    }

    /**
     * Copies all generations up to {@code last} to the other repositories. If an optional repository cannot be reached, it is
     * reported as behind.
     */
    private Spread spread(KeyRoot deciding, RepositoryMarker marker, List<KeyRoot> others, int last) {
        GenerationCopy copy = new GenerationCopy(access, deciding.store(), marker);
        List<RotationReport.Behind> behind = new ArrayList<>();
        long copied = 0;
        for (KeyRoot root : others) {
            try {
                String cluster = root.marker().cluster();
                if (!cluster.equals(marker.cluster())) {
                    throw new IntegrityFailed(root.describe() + " belongs to cluster " + cluster + ", "
                            + deciding.describe() + " to " + marker.cluster());
                }
                copied += await(copy.run(root.store(), last).count());
            } catch (RuntimeException failure) {
                if (root.requirement() != Requirement.OPTIONAL) {
                    throw failure instanceof TidemarkException
                            ? failure
                            : new StoreFailed(
                                    root.describe() + " did not receive keyset generation " + last + ": "
                                            + failure.getMessage(),
                                    "run the command again when it can be reached: it completes what this one began",
                                    failure);
                }
                behind.add(new RotationReport.Behind(root.name(), String.valueOf(failure.getMessage())));
            }
        }
        return new Spread(copied, behind);
    }

    private void requireRecipients(Generation before, Initialise.RecoveryKey recoveryKey) {
        boolean had = before.recipients().stream().anyMatch(recipient -> recipient.kind() == RecipientKind.RECOVERY);
        boolean has = maker.recipients().stream().anyMatch(choice -> choice.use() == RecipientChoice.Use.RECOVERY);
        if (had && !has && recoveryKey == Initialise.RecoveryKey.REQUIRED) {
            throw new UsageError(
                    "generation " + before.number()
                            + " has a recovery key among its recipients, keys.recipients has none",
                    "name its public key in keys.recipients; --without-recovery-key continues without one, but if the repository"
                            + " keys are lost then, so are all new backups and WAL");
        }
        if (maker.recipients().stream().noneMatch(choice -> choice.use() == RecipientChoice.Use.DAILY)) {
            throw new UsageError(
                    "keys.recipients names no key provider: nobody could archive",
                    "add `- { provider: NAME }`, as it was for generation " + before.number());
        }
    }

    private static RotationReport report(Outcome outcome, Generation generation, SealingKeyset keyset, Spread spread) {
        return new RotationReport(
                outcome, generation.number(), keyset.newestFirst().size(), generation.recipients(), spread.behind());
    }

    private record Spread(long copied, List<RotationReport.Behind> behind) {}
}
