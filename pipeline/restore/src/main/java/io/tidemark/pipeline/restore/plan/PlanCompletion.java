package io.tidemark.pipeline.restore.plan;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.sequential;
import static io.tidemark.pipeline.restore.request.Note.Kind.DATA;
import static io.tidemark.pipeline.restore.request.Note.Kind.SERVER;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.restore.config.ConfigurationPlan;
import io.tidemark.pipeline.restore.directory.InterruptedRestore;
import io.tidemark.pipeline.restore.directory.KeptFiles;
import io.tidemark.pipeline.restore.directory.TablespaceMap;
import io.tidemark.pipeline.restore.directory.TargetDirectory;
import io.tidemark.pipeline.restore.draft.DamageDetour;
import io.tidemark.pipeline.restore.draft.DamagedRecord;
import io.tidemark.pipeline.restore.draft.Draft;
import io.tidemark.pipeline.restore.draft.ReplayedSettings;
import io.tidemark.pipeline.restore.files.DirectoryState;
import io.tidemark.pipeline.restore.files.LinkedDirectory;
import io.tidemark.pipeline.restore.files.ManifestSurvey;
import io.tidemark.pipeline.restore.files.Places;
import io.tidemark.pipeline.restore.files.RestoreMarker;
import io.tidemark.pipeline.restore.holes.Holes;
import io.tidemark.pipeline.restore.log.LastTransaction;
import io.tidemark.pipeline.restore.plan.ServerPlan.Contents;
import io.tidemark.pipeline.restore.replace.DirectoryCheck;
import io.tidemark.pipeline.restore.replace.OldDirectory;
import io.tidemark.pipeline.restore.replace.OldWalCheck;
import io.tidemark.pipeline.restore.replace.ReplacedCluster;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.Note;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.server.RestoreCommandLine;
import io.tidemark.pipeline.restore.tde.KeySources;
import io.tidemark.pipeline.restore.unarchived.KeptWal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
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
final class PlanCompletion {
    private final RestoreRequest request;
    private final RestoreCommandLine restoreCommand;
    private final @Nullable RestoreMarker before;
    private final KeySources keys;
    private final Clock clock;
    private final Scheduler cpu;

    /**
     * @param before the marker that this restore has already written with the plan of a repository that failed; null if nothing is written
     *     yet
     */
    PlanCompletion(
            RestoreRequest request,
            RestoreCommandLine restoreCommand,
            @Nullable RestoreMarker before,
            KeySources keys,
            Clock clock,
            Scheduler cpu) {
        this.request = request;
        this.restoreCommand = restoreCommand;
        this.before = before;
        this.keys = keys;
        this.clock = clock;
        this.cpu = cpu;
    }

    /**
     * Completes the draft of one repository.
     *
     * @param all the drafts of all repositories. Recovery asks those that have the same WAL
     * @param failures why other repositories gave no draft; the plan says it to the user
     */
    RestorePlan complete(Draft draft, List<Draft> all, List<? extends Throwable> failures) {
        new DamageDetour(request.goal(), draft).requireWholeCluster(request.command());
        ManifestSurvey survey = draft.verdict().missing().isEmpty()
                ? ManifestSurvey.of(draft.manifest())
                : ManifestSurvey.ofIncomplete(draft.manifest());
        if (!draft.backup().equals(survey.header())) {
            throw new IntegrityFailed("manifest of backup " + draft.backup().label() + " changed while it was read");
        }
        PackCheck.run(
                draft.source().objects(),
                draft.source().store().location(),
                draft.system().system(),
                survey.packs().values());
        List<Draft> asked = withSameWal(draft, all);
        try {
            Contents contents = contents(draft, survey);
            new DamageDetour(request.goal(), draft).requireSoundWal(asked);
            boolean toEnd = request.goal().target().kind() == RecoveryTarget.Kind.LATEST || contents.end() != null;
            KeptWal wal = new OldWalCheck(request, draft)
                    .run(survey, toEnd ? OldWalCheck.End.OF_WAL : OldWalCheck.End.AT_RECORD);
            return plan(
                    draft,
                    contents,
                    wal,
                    asked.stream().map(one -> one.source().name()).distinct().toList(),
                    failures);
        } catch (IOException e) {
            throw cannotLook(e);
        } catch (UncheckedIOException e) {
            throw cannotLook(requireNonNull(e.getCause()));
        }
    }

    private RefusedForSafety cannotLook(IOException why) {
        return new RefusedForSafety(
                "cannot look at '" + request.destination().directory() + "': " + SystemWords.of(why), why);
    }

    private Contents contents(Draft draft, ManifestSurvey survey) throws IOException {
        SmallFiles small = new SmallFiles(draft, survey, cpu);
        ConfigurationPlan config = small.planConfiguration(
                request.destination(),
                TargetDirectory.resolved(request.destination().directory()));
        ReplayedSettings settings = new ReplayedSettings(draft);
        ReplayedSettings.Found replayed = settings.find(small.control());
        KeyPlanning.Outcome tde = new KeyPlanning(request, draft, survey, small, keys, clock).plan(settings);
        LastTransaction last = new LastTransaction(draft.log(), draft.backup(), draft.walEnd());
        // If the configuration cannot be read now, the restore reads all files from another repository, or fails
        // itself.
        var read = await(Mono.zip(
                small.configuration()
                        .onErrorComplete(Unreadable::isFromRepository)
                        .singleOptional(),
                sequential(() -> small.databases(request.goal().databases())),
                sequential(() -> last.replacementFor(request.goal()))));
        if (replayed.damage() != null) {
            new DamagedRecord(draft, replayed.damage()).requireTarget(request.goal());
        }
        return new Contents(
                survey,
                config,
                tde,
                read.getT1().orElse(null),
                read.getT2(),
                replayed,
                settings.createdTablespaces(),
                read.getT3().orElse(null));
    }

    /**
     * Returns the drafts of the repositories that have all WAL of the plan. If recovery asked another repository for a segment
     * that it does not have, archive-get would report an error, and recovery would stop.
     */
    private static List<Draft> withSameWal(Draft best, List<Draft> all) {
        return all.stream()
                .filter(one -> one.path().equals(best.path())
                        && !one.end().isBefore(best.end())
                        && one.branch().chosen().equals(best.branch().chosen()))
                .toList();
    }

    /** Looks at the directories on this host and puts the plan together. Blocks. */
    private RestorePlan plan(
            Draft draft, Contents contents, KeptWal wal, List<String> repositories, List<? extends Throwable> failures)
            throws IOException {
        ManifestSurvey survey = contents.survey();
        requireOwnWal(draft, survey);
        Path root = TargetDirectory.resolved(request.destination().directory());

        Places places = PlacesPlanner.plan(
                root, survey, request.destination().locations(), OldDirectory.outsideWal(request.destination(), root));
        TablespaceMap.rewritten(survey, places);
        DirectoryCheck check = new DirectoryCheck(
                request.destination(),
                draft.backup(),
                new RestoreMarker(
                        draft.backup().label(),
                        root.toString(),
                        clock.instant(),
                        request.destination().onto()),
                before);
        DirectoryState start = start(check, survey, places);

        check.requireNotProduction(root, contents.databases().leftOut().values());
        ReplacedCluster old = ReplacedCluster.of(
                        check, start, places, survey, wal, contents.tde().rings(), contents.tablespaces())
                .keeping(contents.config().present().names());
        InstantPlan instant = InstantPlan.of(request.destination(), draft, contents.databases());
        requireSpace(
                root,
                survey,
                survey.bytesOnDisk(contents.databases().leftOut().keySet())
                        - (instant == null ? 0 : instant.bytesWithoutRoom()),
                start);

        ServerPlan server = new ServerPlan(request, draft, contents);
        List<Note> notes = new ArrayList<>();
        failures.forEach(why -> notes.add(DATA.of("a repository was left out: " + why.getMessage())));
        if (!failures.isEmpty() && request.destination().onto() != Destination.Onto.NOTHING) {
            notes.add(SERVER.of("the old cluster may have archived its last WAL only into \""
                    + draft.source().name()
                    + "\": when the other repositories are back, fill each with `tidemark copy --to NAME`"));
        }
        requireNotKept(contents.config(), root, old.files());
        notes.addAll(PlanNotes.of(request, draft, survey, start, old.files(), contents.config(), restoreCommand));
        notes.addAll(SERVER.of(old.notes(
                request.destination(),
                start,
                root,
                restoreCommand,
                contents.config().present().names())));
        server.complete(restoreCommand, repositories, root, wal, notes, instant);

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
                Holes.NONE,
                old,
                contents.config());
    }

    private static void requireNotKept(ConfigurationPlan config, Path root, KeptFiles kept) {
        for (Path file : config.files().keySet()) {
            if (file.startsWith(root)
                    && kept.covers(FilePath.of(root.relativize(file).toString()))) {
                throw new RefusedForSafety(
                        "--with-config: '" + file + "' stays as the old cluster has it, and is not overwritten",
                        "leave --with-config out");
            }
        }
    }

    /**
     * Checks that the restore may write into all directories of the plan, and returns how it treats what lies in the data
     * directory.
     */
    private DirectoryState start(DirectoryCheck starts, ManifestSurvey survey, Places places) {
        Path root = places.root();
        DirectoryState start = starts.inRoot(root);
        if (start == DirectoryState.OTHER_BACKUP && before == null) {
            InterruptedRestore.requireNothingElse(root, survey);
        }
        for (LinkedDirectory place : places.outside()) {
            starts.outside(root, place);
        }
        return start;
    }

    /** Checks the WAL that a backup with WAL of its own needs to start: it must lie in the backup or in the repository. */
    private static void requireOwnWal(Draft draft, ManifestSurvey survey) {
        Header backup = draft.backup();
        WalSegmentSize size = backup.cluster().segmentSize();
        if (backup.origin() != BackupOrigin.STOPPED && backup.ownWal() == null) {
            return;
        }
        for (Lsn at = draft.walEnd(); at.isBefore(backup.stop().lsn()); at = at.plus(size.bytes())) {
            WalSegmentName segment = WalSegmentName.of(backup.timeline(), at, size);
            // a standby may have been on a later timeline when it was stopped
            if (survey.ownWal().stream()
                    .noneMatch(own -> own.withTimeline(backup.timeline()).equals(segment))) {
                throw new IntegrityFailed("missing: WAL " + segment + ", which backup " + backup.label()
                        + " needs, and which is neither in the backup nor in the repository");
            }
        }
    }

    private void requireSpace(Path root, ManifestSurvey survey, long needed, DirectoryState start) {
        if (request.destination().isScratch()) {
            // ScratchPlace checks the room, when it is known which files become holes.
            return;
        }
        Path existing = Files.exists(root) ? root : root.getParent();
        if (existing == null || start != DirectoryState.FRESH || !survey.links().isEmpty()) {
            // a part of the files exists already or goes to other disks: the size of the whole backup says nothing
            return;
        }
        try {
            long free = Files.getFileStore(existing).getUsableSpace();
            if (free < needed) {
                throw new RefusedForSafety(
                        "'" + root + "' has " + PlanText.size(free) + " free, the backup needs " + PlanText.size(needed)
                                + " and its WAL",
                        request.destination().onto() == Destination.Onto.RENAMED_CLUSTER
                                ? "there is no room for two copies: --delta --same-cluster restores over the one that is there,"
                                        + " and keeps its last WAL"
                                : "make room, or restore into a directory on another disk");
            }
        } catch (IOException e) {
            throw new RefusedForSafety("cannot see how much space '" + existing + "' has: " + e.getMessage(), e);
        }
    }
}
