package io.tidemark.pipeline.restore.plan;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.pipeline.failure.RefusedForSafety;
import io.tidemark.pipeline.failure.SystemWords;
import io.tidemark.pipeline.restore.RecoveryTarget;
import io.tidemark.pipeline.restore.RestoreRequest;
import io.tidemark.pipeline.restore.SourceLost;
import io.tidemark.pipeline.restore.Unfinished;
import io.tidemark.pipeline.restore.directory.DirectoryCheck;
import io.tidemark.pipeline.restore.directory.InterruptedRestore;
import io.tidemark.pipeline.restore.directory.KeptWal;
import io.tidemark.pipeline.restore.directory.OldDirectory;
import io.tidemark.pipeline.restore.directory.OldWalCheck;
import io.tidemark.pipeline.restore.directory.ReplacedCluster;
import io.tidemark.pipeline.restore.directory.RestoreMarker;
import io.tidemark.pipeline.restore.directory.TargetDirectory;
import io.tidemark.pipeline.restore.files.LinkedDirectory;
import io.tidemark.pipeline.restore.files.Places;
import io.tidemark.pipeline.restore.history.CatalogReader;
import io.tidemark.pipeline.restore.log.DamagedRecord;
import io.tidemark.pipeline.restore.log.LastTransaction;
import io.tidemark.pipeline.restore.log.ReplayedLog;
import io.tidemark.pipeline.restore.log.ReplayedSettings;
import io.tidemark.pipeline.restore.server.RestoreCommandLine;
import io.tidemark.pipeline.restore.server.TablespaceMap;
import io.tidemark.pipeline.restore.tde.KeySources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Makes the second half of a plan, for the repository whose draft was chosen. It reads the backup's manifest, looks at the
 * directories on this host, and decides how the restored server is configured. Nothing is written.
 * <ol>
 * <li>{@link ManifestSurvey} reads the manifest, and {@link PackCheck} checks that the repository has all packs of the backup.
 * <li>{@link KeyPlanning} gets the keys once, if pg_tde encrypts the cluster.
 * <li>{@link SmallFiles} reads the configuration, and {@link ReplayedSettings} finds the settings that the replay of the WAL
 * needs, and damaged records on the way to the target.
 * <li>{@link OldWalCheck} reads the WAL that only the old cluster has, if the restore replaces one.
 * <li>{@link PlacesPlanner} decides where tablespaces go, and {@link DirectoryCheck} checks that the restore may write into all
 * directories. Then the free space is compared with the size of the backup.
 * <li>{@link ServerPlan} collects the settings of the restored server, and the notes for the user.
 * </ol>
 */
public final class PlanCompletion {
    private final RestoreRequest request;
    private final RestoreCommandLine restoreCommand;
    private final @Nullable RestoreMarker before;
    private final KeyPlanning keys;
    private final Clock clock;
    private final Scheduler cpu;
    private final Scheduler files;

    /**
     * @param before what this restore has already written with the plan of a repository that failed; null if nothing is written
     *     yet
     */
    public PlanCompletion(
            RestoreRequest request,
            RestoreCommandLine restoreCommand,
            @Nullable Unfinished before,
            KeySources keys,
            Clock clock,
            Scheduler cpu,
            Scheduler files) {
        this.request = request;
        this.restoreCommand = restoreCommand;
        this.before = before == null ? null : before.marker();
        this.keys = new KeyPlanning(request, keys, clock);
        this.clock = clock;
        this.cpu = cpu;
        this.files = files;
    }

    /**
     * What was read from the repository for the second half.
     *
     * @param configuration the text of the configuration files, in which later ones override earlier ones; null if they cannot
     *     be read now
     * @param replayed the settings that the replay of the WAL needs
     * @param tablespaces the locations of the tablespaces that the replay creates, by OID
     * @param end the last transaction before the target's time, if no later one is in the archive. PostgreSQL sees only by a
     *     later transaction that a time was reached, so recovery gets this position as its target. Null if the target stays as
     *     it is
     */
    record Contents(
            ManifestSurvey survey,
            KeyPlanning.Outcome tde,
            @Nullable List<String> configuration,
            DatabaseChoice databases,
            ReplayedSettings.Found replayed,
            Map<Long, String> tablespaces,
            LastTransaction.@Nullable End end) {
        /** Returns the configuration files, or none if they cannot be read now. */
        List<String> knownConfiguration() {
            return configuration == null ? List.of() : configuration;
        }
    }

    /**
     * Completes the draft of one repository.
     *
     * @param all the drafts of all repositories. Recovery asks those that have the same WAL
     * @param failures why other repositories gave no draft; the plan says it to the user
     */
    public Mono<RestorePlan> complete(RestorePlan.Draft draft, List<RestorePlan.Draft> all, List<Throwable> failures) {
        return survey(draft)
                .flatMap(survey -> contents(draft, survey))
                .flatMap(contents -> oldWal(draft, contents)
                        .publishOn(files)
                        .flatMap(wal -> Mono.fromCallable(
                                () -> plan(draft, contents, wal, repositories(draft, all), failures))))
                .onErrorMap(
                        IOException.class,
                        e -> new RefusedForSafety(
                                "cannot look at '" + request.directory() + "': " + SystemWords.of(e), e));
    }

    private Mono<KeptWal> oldWal(RestorePlan.Draft draft, Contents contents) {
        boolean all = request.target().kind() == RecoveryTarget.Kind.LATEST || contents.end() != null;
        return new OldWalCheck(request, draft)
                .run(contents.survey(), all ? OldWalCheck.End.OF_WAL : OldWalCheck.End.AT_RECORD, files);
    }

    private Mono<ManifestSurvey> survey(RestorePlan.Draft draft) {
        SystemIdentifier system = draft.system().system();
        return ManifestSurvey.of(new CatalogReader(draft.source())
                        .manifest(system, draft.backup().label()))
                .doOnNext(survey -> requireSame(draft.backup(), survey))
                .delayUntil(survey -> PackCheck.run(
                        draft.source().store(), system, survey.packs().values()));
    }

    private static void requireSame(Header backup, ManifestSurvey survey) {
        if (!backup.equals(survey.header())) {
            throw new IntegrityFailed("manifest of backup " + backup.label() + " changed while it was read");
        }
    }

    private Mono<Contents> contents(RestorePlan.Draft draft, ManifestSurvey survey) {
        SmallFiles small = new SmallFiles(draft, survey, cpu);
        ReplayedSettings settings = new ReplayedSettings(draft);
        return settings.find(small.control())
                .flatMap(replayed -> keys.plan(draft, survey, small, settings)
                        .flatMap(tde -> Mono.zip(
                                        configuration(small),
                                        small.databases(request.databases()),
                                        new LastTransaction(
                                                        ReplayedLog.of(draft),
                                                        draft.backup(),
                                                        draft.wal().end(draft.segmentSize()))
                                                .replacementFor(request))
                                .map(read -> new Contents(
                                        survey,
                                        tde,
                                        read.getT1().orElse(null),
                                        read.getT2(),
                                        replayed,
                                        settings.createdTablespaces(),
                                        read.getT3().orElse(null)))))
                .delayUntil(contents -> requireUndamaged(draft, contents.replayed()));
    }

    /** Empty if the files cannot be read now. The restore then reads all files from another repository, or fails itself. */
    private static Mono<Optional<List<String>>> configuration(SmallFiles small) {
        return small.configuration()
                .map(Optional::of)
                .onErrorResume(SourceLost::isWhy, why -> Mono.just(Optional.empty()));
    }

    private Mono<Void> requireUndamaged(RestorePlan.Draft draft, ReplayedSettings.Found replayed) {
        Lsn damage = replayed.damage();
        return damage == null
                ? Mono.empty()
                : new DamagedRecord(ReplayedLog.of(draft), draft, damage).requireTarget(request);
    }

    /**
     * Returns the names of the repositories that have all WAL of the plan. If recovery asked another repository for a segment
     * that it does not have, archive-get would report an error, and recovery would stop.
     */
    private static List<String> repositories(RestorePlan.Draft best, List<RestorePlan.Draft> all) {
        return all.stream()
                .filter(one -> one.path().equals(best.path())
                        && !one.end().isBefore(best.end())
                        && one.branch().chosen().equals(best.branch().chosen()))
                .map(one -> one.source().name())
                .distinct()
                .toList();
    }

    /** Looks at the directories on this host and puts the plan together. Blocks. */
    private RestorePlan plan(
            RestorePlan.Draft draft,
            Contents contents,
            KeptWal wal,
            List<String> repositories,
            List<Throwable> failures)
            throws IOException {
        ManifestSurvey survey = contents.survey();
        requireOwnWal(draft, survey);
        Path root = TargetDirectory.resolved(request.directory());
        LastTransaction.End end = contents.end();
        Places places = PlacesPlanner.plan(root, survey, request.locations(), OldDirectory.outsideWal(request, root));
        TablespaceMap.rewritten(survey, places);
        DirectoryCheck check = new DirectoryCheck(
                request,
                draft.backup(),
                new RestoreMarker(draft.backup().label(), root.toString(), clock.instant(), request.onto()),
                before);
        TargetDirectory.Start start = start(check, survey, places);

        check.requireNotProduction(root, contents.databases().leftOut().values());
        ReplacedCluster old = ReplacedCluster.of(
                check, start, places, survey, wal, contents.tde().rings(), contents.tablespaces());
        requireSpace(root, survey, contents.databases(), start);

        ServerPlan server = new ServerPlan(request, draft, contents);
        server.addRecovery(restoreCommand, repositories, end);
        server.keepUntilArchived(wal);
        server.addNeededByReplay(OldDirectory.clustersAt(request, root), wal.needed());
        server.addTablespacesAndDatabases(end);
        failures.forEach(why -> server.note("a repository was left out: " + why.getMessage()));
        server.addNotes(PlanNotes.of(request, draft, survey, start, old.files()));
        server.addNotes(old.notes(request, start, root));
        server.noteEndOfTimeline();
        server.addKeys();
        server.addCopy();
        return new RestorePlan(
                request,
                draft,
                survey,
                places,
                start,
                repositories,
                server.settings(),
                server.notes(),
                contents.tde().keys(),
                contents.databases(),
                old);
    }

    /**
     * Checks that the restore may write into all directories of the plan, and returns how it treats what lies in the data
     * directory.
     */
    private TargetDirectory.Start start(DirectoryCheck starts, ManifestSurvey survey, Places places) {
        Path root = places.root();
        TargetDirectory.Start start = starts.inRoot(root);
        if (start == TargetDirectory.Start.OTHER_BACKUP && before == null) {
            InterruptedRestore.requireNothingElse(root, survey);
        }
        for (LinkedDirectory place : places.outside()) {
            starts.outside(root, place);
        }
        return start;
    }

    /** Checks the WAL that the backup of a stopped directory needs to start: it must lie in the backup or in the repository. */
    private static void requireOwnWal(RestorePlan.Draft draft, ManifestSurvey survey) {
        Header backup = draft.backup();
        WalSegmentSize size = backup.cluster().segmentSize();
        if (backup.origin() != BackupOrigin.STOPPED) {
            return;
        }
        for (Lsn at = draft.wal().end(size); at.isBefore(backup.stop().lsn()); at = at.plus(size.bytes())) {
            WalSegmentName segment = WalSegmentName.of(backup.timeline(), at, size);
            // a standby may have been on a later timeline when it was stopped
            if (survey.ownWal().stream()
                    .noneMatch(own -> own.withTimeline(backup.timeline()).equals(segment))) {
                throw new IntegrityFailed("missing: WAL " + segment + ", which backup " + backup.label()
                        + " needs and has not, nor has the repository");
            }
        }
    }

    private void requireSpace(Path root, ManifestSurvey survey, DatabaseChoice databases, TargetDirectory.Start start) {
        Path existing = Files.exists(root) ? root : root.getParent();
        if (existing == null
                || start != TargetDirectory.Start.FRESH
                || !survey.links().isEmpty()) {
            // a part of the files exists already or goes to other disks: the size of the whole backup says nothing
            return;
        }
        try {
            long free = Files.getFileStore(existing).getUsableSpace();
            long needed = survey.bytesOnDisk(databases);
            if (free < needed) {
                throw new RefusedForSafety(
                        "'" + root + "' has " + PlanReport.size(free) + " free, the backup needs "
                                + PlanReport.size(needed) + " and its WAL",
                        request.onto() == RestoreRequest.Onto.RENAMED_CLUSTER
                                ? "there is no room for two copies: --delta --same-cluster restores over the one that is there,"
                                        + " and keeps its last WAL"
                                : "make room, or restore into a directory on another disk");
            }
        } catch (IOException e) {
            throw new RefusedForSafety("cannot see how much space '" + existing + "' has: " + e.getMessage(), e);
        }
    }
}
