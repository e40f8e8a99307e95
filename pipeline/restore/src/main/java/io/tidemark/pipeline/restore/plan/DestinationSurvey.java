package io.tidemark.pipeline.restore.plan;

import static io.tidemark.pipeline.restore.request.Note.Kind.DATA;
import static io.tidemark.pipeline.restore.request.Note.Kind.SERVER;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.restore.config.ConfigurationPlan;
import io.tidemark.pipeline.restore.directory.InterruptedRestore;
import io.tidemark.pipeline.restore.directory.KeptFiles;
import io.tidemark.pipeline.restore.directory.TablespaceMap;
import io.tidemark.pipeline.restore.directory.TargetDirectory;
import io.tidemark.pipeline.restore.draft.Draft;
import io.tidemark.pipeline.restore.files.DirectoryState;
import io.tidemark.pipeline.restore.files.LinkedDirectory;
import io.tidemark.pipeline.restore.files.ManifestSurvey;
import io.tidemark.pipeline.restore.files.Places;
import io.tidemark.pipeline.restore.files.RestoreMarker;
import io.tidemark.pipeline.restore.holes.Holes;
import io.tidemark.pipeline.restore.plan.ContentsReader.Contents;
import io.tidemark.pipeline.restore.replace.DirectoryCheck;
import io.tidemark.pipeline.restore.replace.OldDirectory;
import io.tidemark.pipeline.restore.replace.OldWalCheck;
import io.tidemark.pipeline.restore.replace.ReplacedCluster;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.Note;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.settings.RestoreCommandLine;
import io.tidemark.pipeline.restore.unarchived.KeptWal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides how a backup goes onto this host: where its directories lie, what becomes of a cluster that is there, and how the restored server is
 * configured. Refuses if something is in the way, or if there is no room. Writes nothing.
 *
 * @param before the marker that this restore has already written with the plan of a repository that failed; null if nothing is written yet
 */
record DestinationSurvey(
        RestoreRequest request,
        RestoreCommandLine restoreCommand,
        @Nullable RestoreMarker before,
        Clock clock) {
    /**
     * @param repositories that recovery will ask for WAL
     * @param failures why other repositories gave no draft; the plan says it to the user
     */
    RestorePlan plan(Draft draft, Contents contents, List<String> repositories, List<? extends Throwable> failures)
            throws IOException {
        ManifestSurvey survey = contents.survey();
        boolean toEnd = request.goal().target().kind() == RecoveryTarget.Kind.LATEST || contents.end() != null;
        KeptWal wal =
                new OldWalCheck(request, draft).run(survey, toEnd ? OldWalCheck.End.OF_WAL : OldWalCheck.End.AT_RECORD);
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

    RefusedForSafety cannotLook(IOException why) {
        return new RefusedForSafety(
                "cannot look at '" + request.destination().directory() + "': " + SystemWords.of(why), why);
    }
}
