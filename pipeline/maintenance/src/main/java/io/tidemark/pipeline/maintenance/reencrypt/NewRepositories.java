package io.tidemark.pipeline.maintenance.reencrypt;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.keyset.Generation;
import io.tidemark.crypto.keyset.Recipient;
import io.tidemark.crypto.keyset.SealingKeyset;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.keys.GenerationCopy;
import io.tidemark.pipeline.keys.GenerationMaker;
import io.tidemark.pipeline.keys.GenerationRecord;
import io.tidemark.pipeline.keys.GenerationStore;
import io.tidemark.pipeline.keys.KeysetAccess;
import io.tidemark.pipeline.keys.RecipientKey;
import io.tidemark.pipeline.keys.RepositoryAccess;
import io.tidemark.pipeline.keys.RepositoryKeyring;
import io.tidemark.pipeline.keys.RepositoryOrigin;
import io.tidemark.pipeline.keys.RootExpectation;
import io.tidemark.pipeline.maintenance.init.InitReport;
import io.tidemark.pipeline.maintenance.init.InitTarget;
import io.tidemark.pipeline.maintenance.init.Initialise;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.RepositoryMarker;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.sinks.ObjectStore;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/** The repositories of the new configuration. They share one new keyset, and get their markers only when they are complete. */
final class NewRepositories implements AutoCloseable {
    private final List<Repository> all = new ArrayList<>();
    private final List<InitTarget> targets;
    private final KeysetAccess keysets;
    private final RepositoryAccess access;
    private final GenerationMaker maker;
    private final Clock clock;
    private final SecureRandom random;

    /** @param targets the first one is filled from the source, and the others from the first */
    NewRepositories(
            List<InitTarget> targets,
            KeysetAccess keysets,
            RepositoryAccess access,
            GenerationMaker maker,
            Clock clock,
            SecureRandom random) {
        this.targets = targets;
        this.keysets = keysets;
        this.access = access;
        this.maker = maker;
        this.clock = clock;
        this.random = random;
    }

    /** Opens the repositories, and begins those that are empty. */
    void open(Repository source, List<GenerationRecord> oldKeys, ReencryptionRequest request) {
        List<ObjectStore> stores =
                targets.stream().map(target -> await(target.store())).toList();
        ObjectStore first = stores.get(0);
        RepositoryOrigin origin = new RepositoryOrigin(
                source.marker().cluster(),
                source.marker().repository(),
                request.backup(),
                awaitOptional(RepositoryOrigin.read(first))
                        .map(RepositoryOrigin::cluster)
                        .orElseGet(() -> RepositoryMarker.newUuid(random)));
        // A repository that was added after the finish is an ordinary one.
        List<ObjectStore> ours = await(RepositoryOrigin.isFinished(first)) ? List.of(first) : stores;
        ours.forEach(store -> requireEmptyOrBegun(store, origin));
        if (await(keysets.numbers(first)).isEmpty()) {
            Generation generation = newGeneration(origin, request);
            requireOtherKeys(generation, oldKeys, request);
            awaitDone(origin.put(first));
            requireEmptyOrBegun(first, origin);
            awaitDone(GenerationStore.put(first, 1, generation.toJson()));
        }
        for (int i = 0; i < stores.size(); i++) {
            ObjectStore store = stores.get(i);
            if (i > 0 && ours.contains(store)) {
                awaitDone(origin.put(store));
                awaitDone(new GenerationCopy(keysets, first, first().marker())
                        .run(store, first().keyring().generation()));
            }
            RepositoryMarker marker = await(store.stat(ObjectNames.MARKER)
                    .flatMap(there -> RepositoryAccess.marker(store))
                    .defaultIfEmpty(RepositoryMarker.of(
                            origin.cluster(),
                            RepositoryMarker.newId(random),
                            clock.instant().truncatedTo(ChronoUnit.MICROS))));
            all.add(await(access.open(targets.get(i).name(), targets.get(i).requirement(), store, marker)));
        }
        // The thief may have put a keyset there that the stolen key decrypts.
        requireOtherKeys(generation(), oldKeys, request);
    }

    private static void requireEmptyOrBegun(ObjectStore store, RepositoryOrigin ours) {
        RepositoryOrigin found = awaitOptional(RepositoryOrigin.read(store)).orElse(null);
        if (found != null && !found.equals(ours)) {
            throw new RefusedForSafety(
                    store.location() + " was begun by another run, with "
                            + (found.backup() == null ? "the whole history" : "backup " + found.backup())
                            + " of repository " + found.sourceId(),
                    "give the same --from and --backup as then, or name an empty place in the new configuration");
        }
        if (found == null
                && await(store.list("").any(object -> !object.name().value().startsWith("index/check/")))) {
            throw new RefusedForSafety(
                    store.location() + " is not empty",
                    "name a new directory, bucket or prefix in the new configuration, and do not run init for it");
        }
    }

    private Generation newGeneration(RepositoryOrigin origin, ReencryptionRequest request) {
        Initialise.requireRecipients(maker, request.recoveryKey());
        if (keysets.root() instanceof RootExpectation.Exactly exactly) {
            throw new UsageError(
                    "the new configuration has the root " + exactly.hex() + ", but a new repository gets a new root",
                    "remove that line; the last pass prints the new one");
        }
        try (SealingKeyset keyset = SealingKeyset.create()) {
            return maker.make(keyset, origin.cluster(), 1);
        }
    }

    private static void requireOtherKeys(
            Generation generation, List<GenerationRecord> oldKeys, ReencryptionRequest request) {
        for (Recipient recipient : generation.recipients()) {
            RecipientKey key = RecipientKey.of(recipient);
            if (!request.notStolen().contains(recipient.name())
                    && oldKeys.stream()
                            .flatMap(old -> old.recipients().stream())
                            .anyMatch(key::mayBe)) {
                throw new RefusedForSafety(
                        "a recipient of the old repository could decrypt the new one too: " + key.described(),
                        "name a new key in the new configuration. If you are sure that nobody else has this one, add --not-stolen "
                                + ShellWord.of(recipient.name()));
            }
        }
    }

    Repository first() {
        return all.get(0);
    }

    List<Repository> others() {
        return all.subList(1, all.size());
    }

    /** The first repository comes last, because it says whether all are finished. */
    void finish() {
        for (int i = all.size() - 1; i >= 0; i--) {
            Repository repository = all.get(i);
            awaitDone(RepositoryOrigin.read(repository.store())
                    .flatMap(origin -> origin.finish(repository.store(), repository.marker())));
            keysets.spares(repository.store()).renew(repository, clock.instant());
        }
    }

    private Generation generation() {
        return RepositoryKeyring.of(first()).current().generation();
    }

    InitReport sheet(String cluster) {
        Generation generation = generation();
        return new InitReport(
                cluster,
                generation.cluster(),
                first().derivations().rootHex(),
                generation.number(),
                generation.created(),
                generation.recipients(),
                all.stream()
                        .map(one -> new InitReport.Made(
                                one.name(),
                                one.store().location(),
                                one.marker().repository(),
                                InitReport.Outcome.CREATED))
                        .toList());
    }

    @Override
    public void close() {
        all.forEach(Repository::close);
    }
}
