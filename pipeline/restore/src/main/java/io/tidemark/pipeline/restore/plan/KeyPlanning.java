package io.tidemark.pipeline.restore.plan;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.keys.tde.CaptureReader;
import io.tidemark.pipeline.keys.tde.OpenPgTde;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.replay.ReplayedKeys;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.pack.StoredText;
import io.tidemark.pipeline.restore.config.ConfigurationPlanner;
import io.tidemark.pipeline.restore.directory.TargetDirectory;
import io.tidemark.pipeline.restore.draft.Draft;
import io.tidemark.pipeline.restore.draft.ReplayedSettings;
import io.tidemark.pipeline.restore.files.ManifestSurvey;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.log.EncryptedWalCheck;
import io.tidemark.pipeline.restore.replace.OldDirectory;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.request.ServerSetting;
import io.tidemark.pipeline.restore.settings.EncryptionSettings;
import io.tidemark.pipeline.restore.settings.RecoverySettings;
import io.tidemark.pipeline.restore.settings.ServerLibraries;
import io.tidemark.pipeline.restore.tde.CopyRings;
import io.tidemark.pipeline.restore.tde.KeyPlan;
import io.tidemark.pipeline.restore.tde.KeyPreparation;
import io.tidemark.pipeline.restore.tde.KeySources;
import io.tidemark.pipeline.restore.tde.LackingKeys;
import io.tidemark.pipeline.restore.tde.LaterKeyFiles;
import io.tidemark.pipeline.restore.tde.WalOnDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Plans the keys for a cluster that pg_tde encrypts. It gets every key once, to see that the restore can have it, and checks
 * that the server will load pg_tde's library.
 */
final class KeyPlanning {
    private final RestoreRequest request;
    private final Destination destination;
    private final KeyAdvice advice;
    private final KeyChoice choice;
    private final KeySources sources;
    private final Clock clock;
    private final Draft draft;
    private final ManifestSurvey survey;
    private final SmallFiles files;
    private final Map<FilePath, Mono<StoredFile>> storedFiles = new ConcurrentHashMap<>();

    KeyPlanning(
            RestoreRequest request,
            Draft draft,
            ManifestSurvey survey,
            SmallFiles files,
            KeySources sources,
            Clock clock) {
        this.draft = draft;
        this.survey = survey;
        this.files = files;
        this.request = request;
        this.destination = request.destination();
        this.advice = new KeyAdvice(request, sources.settings().keySet(), clock);
        this.choice = destination.keys();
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
    Outcome plan(ReplayedSettings settings) {
        if (survey.isAtTop(OpenPgTde.NAME) && !survey.encrypted().isKnown()) {
            return withFork();
        }
        LaterKeySearch search = new LaterKeySearch(destination, draft, sources.presentFiles());
        boolean known = survey.encrypted().isKnown();
        boolean captured = known || search.hasCaptures();
        ReplayedKeys replay = captured || settings.hasSeenPgTde() ? search.inAllWal() : search.inOldWal();
        requireRewritable(replay, draft.asFound());
        if (!captured
                && replay.firstRecord() == null
                && !draft.system().unarchived().keyFilesOfCluster().hasKeys()) {
            return withoutKeys(null, captured);
        }
        StoredText text = files.text();
        Map<String, byte[]> uncaptured = new HashMap<>();
        survey.uncapturedKeyFiles().forEach(file -> uncaptured.put(file.path().name(), await(text.bytes(file))));
        LaterKeyFiles later = search.files(replay, TdeFiles.of(uncaptured, Instant.EPOCH));
        if (known && wasUninstalled(later)) {
            return new Outcome(
                    null,
                    List.of(),
                    List.of(
                            "pg_tde was uninstalled before this backup, so no key is needed, and the files that it has left in pg_tde/ are not restored"),
                    captured);
        }
        return known || needsKeys(later)
                ? withKeys(later)
                : withoutKeys(later.replay().firstRecord(), captured);
    }

    /** The files of the fork are restored as they are. Only its own wrapper around restore_command can encrypt the WAL for it. */
    private Outcome withFork() {
        boolean encryptsWal = awaitOptional(storedFile(FilePath.of(OpenPgTde.WAL_KEYS)))
                .filter(keys -> OpenPgTde.hasRanges(keys.size()))
                .isPresent();
        if (choice.needsPgTde()) {
            throw OpenPgTde.refusal("the options for pg_tde's keys cannot be used");
        }
        if (encryptsWal && !survey.ownWal().isEmpty()) {
            throw OpenPgTde.refusal("the WAL in this backup cannot be encrypted for pg_wal");
        }
        String note = "WARNING: " + OpenPgTde.FOUND
                + (encryptsWal ? ". Recovery stops unless you put the fork's wrapper around restore_command" : "");
        return new Outcome(null, List.of(), List.of(note), encryptsWal);
    }

    /** pg_tde leaves its key files behind. Nothing reads them if the library is not loaded, and neither a page nor the WAL needs it. */
    private boolean wasUninstalled(LaterKeyFiles later) {
        return !choice.needsPgTde()
                && survey.encrypted().isEmpty()
                && later.replay().firstRecord() == null
                && later.replay().unread().isEmpty()
                && !needsKeys(later)
                && ServerLibraries.certainlyLackPgTde(survey.header(), await(files.configuration()));
    }

    private boolean needsKeys(LaterKeyFiles later) {
        return later.replay().encrypted() != null
                || !later.replay().changes().isEmpty()
                || (later.encryptsWal() && destination.lineage() == Destination.Lineage.SAME_CLUSTER);
    }

    /** @param record where a record of pg_tde is replayed; null if none is. With its library alone, pg_tde logs each new relation */
    private Outcome withoutKeys(@Nullable Lsn record, boolean captured) {
        if (choice.needsPgTde()) {
            throw new UsageError(
                    "--principal-key, --new-internal-keys, --plain-wal and --without-principal-keys are for clusters that pg_tde encrypts, and backup "
                            + draft.backup().label() + " has no pg_tde keys");
        }
        if (record == null) {
            return new Outcome(null, List.of(), List.of(), captured);
        }
        ServerLibraries libraries = ServerLibraries.adding(draft.backup(), await(files.configuration()));
        return new Outcome(null, libraries.settings(), libraries.notes(), captured);
    }

    private Outcome withKeys(LaterKeyFiles later) {
        if (!survey.encrypted().isKnown()) {
            survey.addKeyFiles();
        }
        KeyPreparation.Replayed replayed = new KeyPreparation.Replayed(
                begin(),
                draft.backup().redo(),
                draft.backup().stop().lsn(),
                later,
                ReplayedTablespaces.inOwnWal(destination, survey),
                new DatabasesAtTarget(request.goal().databases(), choice, files, survey::hasFilesOf));
        Path root = destination.directory().toAbsolutePath().normalize();
        StoredText text = files.text();
        CopyRings rings = new CopyRings(
                root, path -> storedFile(path).flatMap(text::bytes), path -> presentRing(path.under(root)));
        KeyPreparation preparation = new KeyPreparation(
                survey.encrypted(), choice, sources, draft.backup().cluster(), replayed, rings, clock);
        KeyPlan keys = preparation.plan(
                new CaptureReader(draft.source().objects(), draft.system().system()),
                lacking -> advice.about(lacking, survey));
        keys.unwantedRings().forEach(ring -> awaitOptional(storedFile(ring)).ifPresent(survey::leaveOut));
        return planned(preparation, keys, later.replay(), await(files.configuration()));
    }

    /** Reads the manifest once more. Few restores need that, such as those with a key ring in the data directory. */
    private Mono<StoredFile> storedFile(FilePath path) {
        return storedFiles.computeIfAbsent(
                path,
                ring -> draft.manifest()
                        .ofType(StoredFile.class)
                        .filter(file -> file.path().equals(ring))
                        .next()
                        .cache());
    }

    /** Empty unless the restore writes over a cluster that has this file. */
    private Mono<byte[]> presentRing(Path file) {
        return destination.onto() != Destination.Onto.STOPPED_CLUSTER
                ? Mono.empty()
                : Mono.fromCallable(() -> Files.isRegularFile(file) ? WholeFile.KEYS.bytes(file) : null)
                        .subscribeOn(sources.files());
    }

    private Outcome planned(KeyPreparation preparation, KeyPlan keys, ReplayedKeys replay, List<String> configuration) {
        boolean known = survey.encrypted().isKnown();
        ServerLibraries libraries = known && replay.firstRecord() == null
                ? ServerLibraries.of(survey.header(), configuration)
                : ServerLibraries.adding(survey.header(), configuration);
        List<String> replaced = known || !replay.changes().isEmpty() ? replacedConfiguration() : List.of();
        List<String> origin = files.configurationOfOrigin();
        EncryptionSettings encryption = destination.config().isOperators() || PatroniSigns.isNode(destination, survey)
                ? EncryptionSettings.underPatroni(keys.settings(), origin, replaced)
                : EncryptionSettings.of(keys.settings(), origin, withThatOfThisHost(configuration), replaced);
        List<ServerSetting> settings = new ArrayList<>(libraries.settings());
        settings.addAll(encryption.settings());
        boolean rewritten = destination.lineage() == Destination.Lineage.SAME_CLUSTER
                && (choice.principalKey() != null || keys.changesWal());
        if (rewritten) {
            settings.addAll(RecoverySettings.ofRewrittenWal(configuration));
        }
        List<String> notes = new ArrayList<>(libraries.notes());
        notes.addAll(encryption.notes());
        if (!known) {
            notes.add("pg_tde was set up after the backup, and the configuration is as old as the backup: check"
                    + " default_table_access_method and pg_tde.enforce_encryption, and take a backup");
        }
        if (rewritten) {
            notes.addAll(RecoverySettings.notesOfRewrittenWal(configuration));
        }
        LackingKeys lacking = keys.lacking();
        if (lacking != null) {
            notes.add("WARNING: " + lacking.what()
                    + ". If the restored server cannot fetch it either, it does not start, or its recovery stops. "
                    + (destination.onto() == Destination.Onto.NOTHING && !destination.isScratch()
                            ? "For another restore, remove the directory first. "
                            : "")
                    + advice.about(lacking, survey));
        }
        if (choice.principalKey() != null
                && destination.standby() == null
                && PatroniSigns.isNode(destination, survey)) {
            notes.add(
                    "before you start Patroni on the other nodes, take a backup of this one, and give them the files of the new key provider:"
                            + " older backups ask for the old principal key. `tidemark setup --adopt` takes that backup, and brings back lost settings");
        }
        if (choice.principalKey() != null) {
            notes.add(aboutProviders(keys.sharedProviders()));
        }
        return new Outcome(
                new PlannedKeys(preparation, keys, List.copyOf(notes)),
                settings,
                notes,
                keys.wal() == WalOnDisk.PLAIN_AS_ON_ORIGIN);
    }

    /** @param shared the origin's providers at which the restored server has its own keys */
    private static String aboutProviders(Set<String> shared) {
        return (shared.isEmpty()
                        ? "the restored server still lists the origin's key providers, and uses none of them:"
                        : "the restored server gets its key from the origin's provider \""
                                + String.join("\" and \"", shared)
                                + "\", so do not remove it. If the origin has other providers, they are unused:")
                + " pg_tde_list_all_global_key_providers() and pg_tde_list_all_database_key_providers() list them; remove them with"
                + " pg_tde_delete_global_key_provider('NAME') and pg_tde_delete_database_key_provider('NAME')";
    }

    /** Debian's configuration may have survived the data directory. Blocks. */
    private List<String> withThatOfThisHost(List<String> configuration) {
        List<String> texts = new ArrayList<>(configuration);
        try {
            if (!destination.config().isWanted()) {
                ConfigurationPlanner.onThisHost(destination, TargetDirectory.resolved(destination.directory()))
                        .ifPresent(text -> texts.add(0, text));
            }
            return texts;
        } catch (IOException unreadable) {
            // The settings are then written, even if that file has them.
            return configuration;
        }
    }

    /** Returns the configuration files of the cluster whose place the restored one takes. Blocks. */
    private List<String> replacedConfiguration() {
        List<String> texts = new ArrayList<>();
        try {
            List<Path> clusters = destination.lineage() == Destination.Lineage.SAME_CLUSTER
                    ? OldDirectory.clustersAt(destination, destination.directory())
                    : List.of();
            for (FilePath file : List.of(RestoredPaths.CONF, RestoredPaths.AUTO_CONF)) {
                if (!clusters.isEmpty() && Files.isRegularFile(file.under(clusters.get(0)))) {
                    texts.add(WholeFile.SETTINGS.text(file.under(clusters.get(0))));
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
    private void requireRewritable(ReplayedKeys changes, EncryptedWalCheck closed) {
        if (choice.named().isEmpty()) {
            return;
        }
        for (WalSegmentName segment : changes.unread()) {
            if (closed.segments().contains(segment)) {
                throw new IntegrityFailed(
                        "WAL " + segment + " on the way to the target, stored under pg_tde's encryption, cannot be read"
                                + " to its end: whether it can be replayed under another principal key is not known",
                        "`tidemark wal convert` says what is wrong with it; you can restore to an earlier point: --lsn with a position"
                                + " in an earlier segment");
            }
        }
    }

    /**
     * Returns the beginning of the first segment that the server has or fetches. If the archive lacks that segment on the next timeline,
     * PostgreSQL asks for it on the backup's timeline.
     */
    private WalLocation begin() {
        WalSegmentSize size = draft.segmentSize();
        WalSegmentName first = Stream.of(
                        Stream.of(
                                draft.wal().first(),
                                WalSegmentName.of(
                                        draft.backup().timeline(),
                                        draft.backup().redo(),
                                        size)),
                        survey.ownWal().stream(),
                        draft.system().unarchived().partials())
                .flatMap(segments -> segments)
                .min(WalSegmentName::compareTo)
                .orElseThrow();
        return new WalLocation(first.timeline(), first.start(size));
    }
}
