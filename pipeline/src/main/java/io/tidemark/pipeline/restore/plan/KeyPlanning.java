package io.tidemark.pipeline.restore.plan;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.manifest.ClusterFacts;
import io.tidemark.pipeline.catalog.manifest.FilePath;
import io.tidemark.pipeline.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.catalog.pack.StoredText;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.restore.RestoreRequest;
import io.tidemark.pipeline.restore.history.CatalogReader;
import io.tidemark.pipeline.restore.log.WalAsFound;
import io.tidemark.pipeline.restore.server.RecoverySettings;
import io.tidemark.pipeline.restore.server.ReplayedTablespaces;
import io.tidemark.pipeline.restore.server.ServerLibraries;
import io.tidemark.pipeline.restore.server.ServerSetting;
import io.tidemark.pipeline.restore.tde.CopyRings;
import io.tidemark.pipeline.restore.tde.KeyChoice;
import io.tidemark.pipeline.restore.tde.KeyPlan;
import io.tidemark.pipeline.restore.tde.KeyPreparation;
import io.tidemark.pipeline.restore.tde.KeySources;
import io.tidemark.pipeline.tde.CaptureReader;
import io.tidemark.pipeline.tde.replay.KeysOfReplay;
import io.tidemark.pipeline.tde.replay.ReplayedKeys;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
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

    /** Emits an empty value for a cluster that pg_tde does not encrypt. Fails as {@link KeyPreparation#keys} does. */
    Mono<Optional<PlannedKeys>> plan(RestorePlan.Draft draft, ManifestSurvey survey, SmallFiles files) {
        if (!survey.encrypted().isKnown()) {
            return choice.equals(KeyChoice.ORIGINS)
                    ? Mono.just(Optional.empty())
                    : Mono.error(new UsageError(
                            "--principal-key and --plain-wal are for clusters that pg_tde encrypts, and backup "
                                    + draft.backup().label() + " has no keys of it"));
        }
        ClusterFacts cluster = draft.backup().cluster();
        SystemIdentifier system = draft.system().system();
        return changes(draft).flatMap(changes -> {
            KeyPreparation.Replayed replayed = new KeyPreparation.Replayed(
                    begin(draft, survey),
                    draft.backup().redo(),
                    draft.backup().stop().lsn(),
                    draft.path().timeline(),
                    changes.encrypted() == null ? draft.firstAsFound() : changes.encrypted(),
                    ReplayedTablespaces.inOwnWal(request, survey));
            KeyPreparation preparation = new KeyPreparation(
                    survey.encrypted(), choice, sources, cluster, replayed, rings(draft, files.text()), clock);
            return preparation
                    .plan(new CaptureReader(draft.source().objects(), system), changes)
                    .flatMap(keys -> files.configuration()
                            .map(texts -> Optional.of(planned(preparation, keys, draft.backup(), texts))));
        });
    }

    private CopyRings rings(RestorePlan.Draft draft, StoredText text) {
        CatalogReader catalog = new CatalogReader(draft.source());
        Map<FilePath, Mono<StoredFile>> found = new ConcurrentHashMap<>();
        return new CopyRings(
                request.directory().toAbsolutePath().normalize(),
                // few clusters have a key ring there, and these have one: then the manifest is read once more
                path -> found.computeIfAbsent(
                                path,
                                ring -> catalog.manifest(
                                                draft.system().system(),
                                                draft.backup().label())
                                        .ofType(StoredFile.class)
                                        .filter(file -> file.path().equals(ring))
                                        .next()
                                        .cache())
                        .flatMap(text::bytes));
    }

    private PlannedKeys planned(KeyPreparation preparation, KeyPlan keys, Header backup, List<String> configuration) {
        ServerLibraries libraries = ServerLibraries.of(backup, configuration);
        List<ServerSetting> settings = new ArrayList<>(libraries.settings());
        settings.addAll(RecoverySettings.ofRewrittenWal(request, configuration));
        List<String> notes = new ArrayList<>(libraries.notes());
        notes.addAll(RecoverySettings.notesOfRewrittenWal(request, configuration));
        if (choice.principalKey() != null) {
            notes.add("the restored server still lists the origin's key providers, and uses none of them:"
                    + " pg_tde_list_all_global_key_providers() and pg_tde_list_all_database_key_providers() list them; remove them with"
                    + " pg_tde_delete_global_key_provider('NAME') and pg_tde_delete_database_key_provider('NAME')");
        }
        return new PlannedKeys(preparation, keys, List.copyOf(settings), List.copyOf(notes));
    }

    /** Finds out how the principal keys change in the WAL that recovery may replay. */
    private Mono<ReplayedKeys> changes(RestorePlan.Draft draft) {
        WalSegmentName through = draft.archivedThrough();
        if (through == null) {
            return Mono.just(ReplayedKeys.NONE);
        }
        Lsn archived = through.end(draft.segmentSize());
        return Mono.using(
                        draft.asFound()::keys,
                        keys -> new KeysOfReplay(
                                        draft.source().objects(),
                                        draft.system().system(),
                                        draft.segmentSize(),
                                        segment -> draft.asFound().opened(segment, keys),
                                        segment -> draft.branch()
                                                .objectOf(draft.system().system(), segment))
                                .between(
                                        draft.path().history(),
                                        draft.backup().redo(),
                                        archived.isBefore(draft.until()) ? archived : draft.until()))
                .doOnNext(changes -> requireRewritable(changes, draft.asFound()));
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
        WalSegmentName first = Stream.concat(Stream.of(draft.wal().first()), survey.ownWal().stream())
                .min(WalSegmentName::compareTo)
                .orElseThrow();
        return new WalLocation(first.timeline(), first.start(size));
    }
}
