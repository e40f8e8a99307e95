package io.tidemark.pipeline.restore.plan;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.manifest.FilePath;
import io.tidemark.pipeline.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.catalog.pack.StoredText;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.restore.RestoreRequest;
import io.tidemark.pipeline.restore.directory.OldDirectory;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.history.CatalogReader;
import io.tidemark.pipeline.restore.log.ReplayedSettings;
import io.tidemark.pipeline.restore.log.WalAsFound;
import io.tidemark.pipeline.restore.server.EncryptionSettings;
import io.tidemark.pipeline.restore.server.RecoverySettings;
import io.tidemark.pipeline.restore.server.ReplayedTablespaces;
import io.tidemark.pipeline.restore.server.ServerLibraries;
import io.tidemark.pipeline.restore.server.ServerSetting;
import io.tidemark.pipeline.restore.tde.CopyRings;
import io.tidemark.pipeline.restore.tde.KeyChoice;
import io.tidemark.pipeline.restore.tde.KeyPlan;
import io.tidemark.pipeline.restore.tde.KeyPreparation;
import io.tidemark.pipeline.restore.tde.KeySources;
import io.tidemark.pipeline.restore.tde.LaterKeyFiles;
import io.tidemark.pipeline.tde.CaptureReader;
import io.tidemark.pipeline.tde.TdeFiles;
import io.tidemark.pipeline.tde.replay.ReplayedKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Plans the keys for a cluster that pg_tde encrypts. It gets every key once, to see that the restore can have it, and checks
 * that the server will load pg_tde's library.
 */
final class KeyPlanning {
    private final RestoreRequest request;
    private final KeyChoice choice;
    private final KeySources sources;
    private final Clock clock;

    KeyPlanning(RestoreRequest request, KeySources sources, Clock clock) {
        this.request = request;
        this.choice = request.keys();
        this.sources = sources;
        this.clock = clock;
    }

    /**
     * What a plan has decided about pg_tde.
     *
     * @param keys null if the restored server gets no keys
     * @param settings what recovery needs because of pg_tde
     * @param notes what the user should know about the restored server
     * @param isEncryptedLater whether WAL after the target may be encrypted, although the replayed WAL is not
     */
    record Outcome(
            @Nullable PlannedKeys keys, List<ServerSetting> settings, List<String> notes, boolean isEncryptedLater) {
        /** The key rings that the restored server reads in its data directory. */
        Set<FilePath> rings() {
            return keys == null ? Set.of() : keys.found().rings().keySet();
        }
    }

    /**
     * Decides from the backup, the WAL and the old cluster together, because pg_tde may have been set up after the backup. Fails as
     * {@link KeyPreparation#keys} does.
     *
     * @param settings has read the facts of the archived WAL
     */
    Mono<Outcome> plan(RestorePlan.Draft draft, ManifestSurvey survey, SmallFiles files, ReplayedSettings settings) {
        LaterKeySearch search = new LaterKeySearch(request, draft);
        boolean known = survey.encrypted().isKnown();
        return (known ? Mono.just(true) : search.hasCaptures())
                .flatMap(captured -> (captured || settings.hasSeenPgTde() ? search.inAllWal() : search.inOldWal())
                        .doOnNext(replay -> requireRewritable(replay, draft.asFound()))
                        .flatMap(replay -> captured
                                        || replay.firstRecord() != null
                                        || draft.system()
                                                .unarchived()
                                                .keyFilesOfCluster()
                                                .hasKeys()
                                ? uncaptured(survey, files).flatMap(inBackup -> search.files(replay, inBackup))
                                : Mono.empty())
                        .flatMap(later -> known || needsKeys(later)
                                ? withKeys(draft, survey, files, later)
                                : withoutKeys(draft, files, later.replay().firstRecord(), captured))
                        .switchIfEmpty(Mono.defer(() -> withoutKeys(draft, files, null, captured))));
    }

    private boolean needsKeys(LaterKeyFiles later) {
        return later.replay().encrypted() != null
                || !later.replay().changes().isEmpty()
                || (later.encryptsWal() && request.lineage() == RestoreRequest.Lineage.SAME_CLUSTER);
    }

    private static Mono<TdeFiles> uncaptured(ManifestSurvey survey, SmallFiles files) {
        StoredText text = files.text();
        return Flux.fromIterable(survey.uncapturedKeyFiles())
                .transform(inTurn(
                        file -> text.bytes(file)
                                .map(bytes -> Map.entry(file.path().name(), bytes)),
                        1))
                .collectMap(Map.Entry::getKey, Map.Entry::getValue)
                .map(contents -> TdeFiles.of(contents, Instant.EPOCH));
    }

    /** @param record where a record of pg_tde is replayed; null if none is. With its library alone, pg_tde logs each new relation */
    private Mono<Outcome> withoutKeys(
            RestorePlan.Draft draft, SmallFiles files, @Nullable Lsn record, boolean captured) {
        if (!choice.equals(KeyChoice.ORIGINS)) {
            return Mono.error(new UsageError(
                    "--principal-key, --new-internal-keys and --plain-wal are for clusters that pg_tde encrypts, and backup "
                            + draft.backup().label() + " has no keys of it"));
        }
        return record == null
                ? Mono.just(new Outcome(null, List.of(), List.of(), captured))
                : files.configuration()
                        .map(texts -> ServerLibraries.adding(draft.backup(), texts))
                        .map(libraries -> new Outcome(null, libraries.settings(), libraries.notes(), captured));
    }

    private Mono<Outcome> withKeys(
            RestorePlan.Draft draft, ManifestSurvey survey, SmallFiles files, LaterKeyFiles later) {
        if (!survey.encrypted().isKnown()) {
            survey.addKeyFiles();
        }
        KeyPreparation.Replayed replayed = new KeyPreparation.Replayed(
                begin(draft, survey),
                draft.backup().redo(),
                draft.backup().stop().lsn(),
                later,
                ReplayedTablespaces.inOwnWal(request, survey));
        Function<FilePath, Mono<StoredFile>> stored = storedFiles(draft);
        CopyRings rings = rings(stored, files.text());
        KeyPreparation preparation = new KeyPreparation(
                survey.encrypted(), choice, sources, draft.backup().cluster(), replayed, rings, clock);
        return preparation
                .plan(new CaptureReader(draft.source().objects(), draft.system().system()))
                .delayUntil(keys -> Flux.fromIterable(keys.unwantedRings())
                        .transform(inTurn(stored::apply, 1))
                        .doOnNext(survey::leaveOut))
                .flatMap(keys -> files.configuration()
                        .publishOn(sources.files())
                        .map(texts -> planned(preparation, keys, survey, later.replay(), texts)));
    }

    /** Few clusters have a key ring in their data directory, and these have one. Then the manifest is read once more. */
    private static Function<FilePath, Mono<StoredFile>> storedFiles(RestorePlan.Draft draft) {
        Map<FilePath, Mono<StoredFile>> found = new ConcurrentHashMap<>();
        return path -> found.computeIfAbsent(
                path,
                ring -> new CatalogReader(draft.source())
                        .manifest(draft.system().system(), draft.backup().label())
                        .ofType(StoredFile.class)
                        .filter(file -> file.path().equals(ring))
                        .next()
                        .cache());
    }

    private CopyRings rings(Function<FilePath, Mono<StoredFile>> stored, StoredText text) {
        Path root = request.directory().toAbsolutePath().normalize();
        return new CopyRings(
                root,
                path -> stored.apply(path).flatMap(text::bytes),
                path -> request.onto() != RestoreRequest.Onto.STOPPED_CLUSTER
                        ? Mono.empty()
                        : Mono.fromCallable(() -> Files.isRegularFile(path.under(root))
                                        ? Files.readAllBytes(path.under(root))
                                        : null)
                                .subscribeOn(sources.files()));
    }

    /** Blocks. */
    private Outcome planned(
            KeyPreparation preparation,
            KeyPlan keys,
            ManifestSurvey survey,
            ReplayedKeys replay,
            List<String> configuration) {
        boolean known = survey.encrypted().isKnown();
        ServerLibraries libraries = known && replay.firstRecord() == null
                ? ServerLibraries.of(survey.header(), configuration)
                : ServerLibraries.adding(survey.header(), configuration);
        EncryptionSettings encryption = EncryptionSettings.of(
                keys.settings(),
                configuration,
                known || !replay.changes().isEmpty() ? replacedConfiguration() : List.of());
        List<ServerSetting> settings = new ArrayList<>(libraries.settings());
        settings.addAll(encryption.settings());
        settings.addAll(RecoverySettings.ofRewrittenWal(request, configuration));
        List<String> notes = new ArrayList<>(libraries.notes());
        notes.addAll(encryption.notes());
        if (!known) {
            notes.add("pg_tde was set up after the backup, and the configuration is as old as the backup: check"
                    + " default_table_access_method and pg_tde.enforce_encryption, and take a backup");
        }
        notes.addAll(RecoverySettings.notesOfRewrittenWal(request, configuration));
        if (choice.principalKey() != null) {
            notes.add("the restored server still lists the origin's key providers, and uses none of them:"
                    + " pg_tde_list_all_global_key_providers() and pg_tde_list_all_database_key_providers() list them; remove them with"
                    + " pg_tde_delete_global_key_provider('NAME') and pg_tde_delete_database_key_provider('NAME')");
        }
        return new Outcome(
                new PlannedKeys(preparation, keys, List.copyOf(notes)),
                settings,
                notes,
                keys.wal() == KeyPlan.Wal.PLAIN_AS_ON_ORIGIN);
    }

    /** Returns the configuration files of the cluster whose place the restored one takes. Blocks. */
    private List<String> replacedConfiguration() {
        List<String> texts = new ArrayList<>();
        try {
            List<Path> clusters = request.lineage() == RestoreRequest.Lineage.SAME_CLUSTER
                    ? OldDirectory.clustersAt(request, request.directory())
                    : List.of();
            for (FilePath file : List.of(RestoredPaths.CONF, RestoredPaths.AUTO_CONF)) {
                if (!clusters.isEmpty() && Files.isRegularFile(file.under(clusters.get(0)))) {
                    texts.add(Files.readString(file.under(clusters.get(0)), StandardCharsets.ISO_8859_1));
                }
            }
            return texts;
        } catch (IOException failingDisk) {
            // That may be the reason for the restore. The keys still show whether the WAL was encrypted.
            return texts;
        }
    }

    /**
     * Fails if archive-get may be unable to rewrite a segment. Under another principal key it must rewrite each segment, and it
     * cannot if the segment cannot be read to its end.
     */
    private void requireRewritable(ReplayedKeys changes, WalAsFound closed) {
        if (choice.principalKey() == null) {
            return;
        }
        for (WalSegmentName segment : changes.unread()) {
            if (closed.segments().contains(segment)) {
                throw new IntegrityFailed(
                        "WAL " + segment + " on the way to the target, stored under pg_tde's encryption, cannot be read"
                                + " to its end: whether it can be replayed under another principal key is not known",
                        "tidemark wal convert says what is wrong with it; what lies before can be restored: --lsn with a"
                                + " position in an earlier segment");
            }
        }
    }

    /** Returns the beginning of the first segment that the server has or fetches. */
    private static WalLocation begin(RestorePlan.Draft draft, ManifestSurvey survey) {
        WalSegmentSize size = draft.segmentSize();
        WalSegmentName first = Stream.of(
                        Stream.of(draft.wal().first()),
                        survey.ownWal().stream(),
                        draft.system().unarchived().partials())
                .flatMap(segments -> segments)
                .min(WalSegmentName::compareTo)
                .orElseThrow();
        return new WalLocation(first.timeline(), first.start(size));
    }
}
