package io.tidemark.pipeline.maintenance.init;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.crypto.keyset.Generation;
import io.tidemark.crypto.keyset.SealingKeyset;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.GenerationCopy;
import io.tidemark.pipeline.keys.GenerationMaker;
import io.tidemark.pipeline.keys.GenerationStore;
import io.tidemark.pipeline.keys.KeysetAccess;
import io.tidemark.pipeline.keys.OpenedKeyset;
import io.tidemark.pipeline.keys.RecipientChoice;
import io.tidemark.pipeline.keys.RepositoryAccess;
import io.tidemark.pipeline.keys.RootExpectation;
import io.tidemark.pipeline.maintenance.init.InitReport.Made;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.RepositoryMarker;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.sinks.ObjectStore;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import reactor.core.publisher.Mono;

/**
 * Creates a cluster's root in each of its repositories, or completes what an interrupted run left.
 *
 * <p>In each repository the keyset generation is written first and {@code tidemark.json}, the marker, last. So a repository
 * with a marker always has a keyset. The first repository that has a keyset passes it on to the others, with the cluster's
 * uuid. Every write is a put-if-absent: if two runs start at once, one creates the keyset and the other uses it.
 *
 * <p>A new keyset is never created beside existing objects, because it could not open them. A repository with objects but
 * without a keyset that opens is refused.
 */
public final class Initialise {
    private static final String DIFFERENT =
            "each cluster has roots of its own; was a wrong directory or cluster name configured?";

    private final String cluster;
    private final KeysetAccess access;
    private final RepositoryAccess repositories;
    private final GenerationMaker maker;
    private final InitAdmission admission;
    private final Clock clock;
    private final SecureRandom random;

    /** @param cluster its name in the configuration */
    public Initialise(
            String cluster,
            KeysetAccess access,
            RepositoryAccess repositories,
            GenerationMaker maker,
            InitAdmission admission,
            Clock clock,
            SecureRandom random) {
        this.cluster = cluster;
        this.access = access;
        this.repositories = repositories;
        this.maker = maker;
        this.admission = admission;
        this.clock = clock;
        this.random = random;
    }

    /** Whether the keyset must have a recovery key, which still opens it after the repository keys are lost. */
    public enum RecoveryKey {
        REQUIRED,
        WAIVED
    }

    /**
     * Creates or completes all repositories, in this order. Fails with {@link UsageError} (recipients), {@link
     * RefusedForSafety} (a root that is not empty), {@link IntegrityFailed} (repositories of different clusters, or a
     * generation of another cluster), and with errors of stores and keys. Another run continues from there.
     */
    public InitReport run(List<InitTarget> targets, RecoveryKey recoveryKey) {
        List<InitRoot> roots = new ArrayList<>();
        for (InitTarget target : targets) {
            ObjectStore store = await(target.store());
            InitRoot root = InitRoot.look(target, store);
            roots.add(
                    access.spares(store).putBack(root.hasKeyset() ? root.assumedMarker() : null)
                            ? root.lookAgain()
                            : root);
            admission.check(store, Mono.defer(() -> repositories.open(target.name(), target.requirement(), store)));
        }
        try (InitSource source =
                roots.stream().anyMatch(InitRoot::hasKeyset) ? highest(roots) : create(roots, recoveryKey)) {
            List<Made> made = roots.stream().map(root -> complete(root, source)).toList();
            Generation generation = source.opened().generation();
            return new InitReport(
                    cluster,
                    source.uuid(),
                    source.rootHex(),
                    generation.number(),
                    generation.created(),
                    generation.recipients(),
                    made);
        }
    }

    /** Opens the highest generation that any repository has. */
    private InitSource highest(List<InitRoot> roots) {
        List<InitSource> opened = new ArrayList<>();
        List<TidemarkException> failures = new ArrayList<>();
        try {
            for (InitRoot root : roots.stream().filter(InitRoot::hasKeyset).toList()) {
                try {
                    opened.add(open(root));
                } catch (TidemarkException failure) {
                    // Another repository may provide the keyset. A fault that remains is reported at the end.
                    failures.add(failure);
                }
            }
            InitSource highest = opened.stream().reduce(Initialise::higher).orElseThrow(() -> failures.get(0));
            requireSameCluster(roots, highest);
            opened.remove(highest);
            return highest;
        } finally {
            opened.forEach(InitSource::close);
        }
    }

    private InitSource open(InitRoot root) {
        return new InitSource(root, await(access.open(root.store(), root.assumedMarker())));
    }

    private static void requireSameCluster(List<InitRoot> roots, InitSource source) {
        for (InitRoot root : roots) {
            if (!root.hasKeyset()) {
                root.requireEmpty();
            } else if (!root.assumedMarker().cluster().equals(source.uuid())) {
                throw new IntegrityFailed(
                        root.describe() + " belongs to cluster "
                                + root.assumedMarker().cluster() + ", "
                                + source.root().describe() + " to " + source.uuid(),
                        DIFFERENT);
            }
        }
    }

    private static InitSource higher(InitSource one, InitSource other) {
        if (!one.uuid().equals(other.uuid()) || !one.rootHex().equals(other.rootHex())) {

            throw new IntegrityFailed(
                    one.root().describe() + " and " + other.root().describe() + " belong to different clusters: uuid "
                            + one.uuid() + ", root " + one.rootHex() + " and uuid " + other.uuid() + ", root "
                            + other.rootHex(),
                    DIFFERENT);
        }
        return other.number() > one.number() ? other : one;
    }

    private InitSource create(List<InitRoot> roots, RecoveryKey recoveryKey) {
        requireRecipients(maker, recoveryKey);
        for (InitRoot root : roots) {
            root.requireEmpty();
        }
        if (access.root() instanceof RootExpectation.Exactly exactly) {
            throw new UsageError(
                    "cluster." + cluster + ".root is configured (" + exactly.hex()
                            + "), but none of the repositories holds that cluster's keyset",
                    "is the right directory configured, and mounted? for a new cluster, remove that line: it gets a new root");
        }
        InitRoot first = roots.get(0);
        String uuid = RepositoryMarker.newUuid(random);
        try (SealingKeyset keyset = SealingKeyset.create()) {
            awaitDone(GenerationStore.put(
                    first.store(), 1, maker.make(keyset, uuid, 1).toJson()));
        }
        // Another run may have put its keyset first. Whichever is there now is the cluster's, if we can open it.
        return open(first.lookAgain());
    }

    /** Refuses recipients that are not enough for a new keyset. */
    public static void requireRecipients(GenerationMaker maker, RecoveryKey recoveryKey) {
        if (maker.recipients().stream().noneMatch(choice -> choice.use() == RecipientChoice.Use.DAILY)) {
            throw new UsageError(
                    "keys.recipients names no key provider: nobody could archive",
                    "add `- { provider: NAME }` with a key file, keys.provider.NAME.file");
        }
        if (recoveryKey == RecoveryKey.REQUIRED
                && maker.recipients().stream().noneMatch(choice -> choice.use() == RecipientChoice.Use.RECOVERY)) {
            throw new UsageError(
                    "no recovery key is configured: if the repository keys are lost, so is every backup",
                    "make one with `tidemark keys recovery-key --out FILE` and name its public key with `- { recovery: FILE.pub"
                            + " }` in keys.recipients; --without-recovery-key continues without one");
        }
    }

    /** Copies missing generations and writes the marker. Then it opens the repository as later commands do. */
    private Made complete(InitRoot root, InitSource source) {
        String name = root.target().name();
        long copied = name.equals(source.root().target().name())
                ? 0
                : await(new GenerationCopy(
                                access, source.root().store(), source.root().assumedMarker())
                        .run(root.store(), source.number())
                        .count());
        RepositoryMarker marker = root.marker();
        if (marker == null) {
            RepositoryMarker ours = RepositoryMarker.of(
                    source.uuid(),
                    RepositoryMarker.newId(random),
                    clock.instant().truncatedTo(ChronoUnit.MICROS));
            awaitDone(GenerationStore.put(root.store(), ObjectNames.MARKER, ours.toJson(), RepositoryMarker.MAX_BYTES));
            marker = root.lookAgain().assumedMarker();
        }
        try (Repository opened = await(repositories.open(name, root.target().requirement(), root.store()))) {
            admission.admit(opened);
        }
        return new Made(name, root.store().location(), marker.repository(), root.outcome(copied));
    }

    /** The repository that provides the keyset for the others, with the opened keyset. */
    record InitSource(InitRoot root, OpenedKeyset opened) implements AutoCloseable {
        String uuid() {
            return opened.generation().cluster();
        }

        String rootHex() {
            return opened.derivations().rootHex();
        }

        int number() {
            return opened.generation().number();
        }

        @Override
        public void close() {
            opened.close();
        }
    }
}
