package io.tidemark.pipeline.restore.plan;

import static io.tidemark.pipeline.restore.request.Note.Kind.SERVER;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.archive.request.RecoveryRules;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.restore.draft.Draft;
import io.tidemark.pipeline.restore.log.LastTransaction;
import io.tidemark.pipeline.restore.request.Note;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.request.ServerSetting;
import io.tidemark.pipeline.restore.settings.RecoverySettings;
import io.tidemark.pipeline.restore.settings.RestoreCommandLine;
import io.tidemark.pipeline.restore.unarchived.KeptWal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the settings that lead PostgreSQL's recovery to the target, and the notes about them. One use. */
final class WayToTarget {
    private final RestoreRequest request;
    private final Draft draft;
    private final ContentsReader.Contents contents;
    private final @Nullable Lsn fork;
    private final List<ServerSetting> settings = new ArrayList<>();
    private final List<Note> notes = new ArrayList<>();

    WayToTarget(RestoreRequest request, Draft draft, ContentsReader.Contents contents) {
        this.request = request;
        this.draft = draft;
        this.contents = contents;
        this.fork = request.goal().target().kind() == RecoveryTarget.Kind.LATEST
                ? draft.branchPoint().orElse(null)
                : null;
    }

    /** Returns where the WAL ends that recovery may replay; see {@link Draft#branchPoint}. Null if there is no such limit. */
    @Nullable
    Lsn fork() {
        return fork;
    }

    List<ServerSetting> settings() {
        return settings;
    }

    List<Note> notes() {
        return notes;
    }

    /** Adds the settings and the notes. Blocks. */
    void add(RestoreCommandLine restoreCommand, List<String> repositories, KeptWal wal) {
        Lsn stop = forkInOwnFile(wal);
        // A standby gets the last WAL from its primary. It lives for years, so it names no repository.
        boolean isStandby = request.destination().standby() != null;
        Lsn streamed = isStandby ? null : draft.wal().streamedEnd();
        // Without a target, only archive-get can notice that the WAL up to the branch point is gone.
        Lsn needed = streamed == null && !isStandby && stop == null ? fork : streamed;
        // Without a target, recovery would also replay the WAL that is archived after this plan.
        String command = hasNothingToReplay()
                ? restoreCommand.textWithoutWalOf(
                        draft.path().timeline(), repositories, draft.branch().chosen())
                : restoreCommand.text(
                        isStandby ? List.of() : repositories,
                        new RecoveryRules(
                                draft.completeThrough(), needed, draft.branch().chosen()));
        if (streamed != null
                && !hasNothingToReplay()
                && draft.replayEnd()
                        .isAfter(draft.walEnd().plus(-draft.segmentSize().bytes()))) {
            notes.add(SERVER.of("the last WAL, up to " + streamed + ", comes from "
                    + (draft.endsInPieces()
                            ? "the pieces that `tidemark receive` has streamed"
                            : "the .partial file that a promoted server has archived")));
        }
        if (request.destination().standby() != null) {
            StandbyPlan standby = new StandbyPlan(request.destination().standby(), draft);
            settings.addAll(standby.settings(request, command + " %r", stop));
            notes.addAll(SERVER.of(standby.notes()));
        } else {
            settings.addAll(
                    RecoverySettings.of(toLastRecord(aimed(stop)), draft.path().timeline(), command));
        }
        if (mayFailBehindTarget()) {
            settings.add(new ServerSetting("recovery_prefetch", "off"));
        }
    }

    /**
     * Returns the branch point if the old timeline's segment lies in the restored {@code pg_wal}; otherwise null. archive-get cannot keep PostgreSQL
     * from reading all of that file, so only a target ends the recovery in time.
     */
    private @Nullable Lsn forkInOwnFile(KeptWal wal) {
        boolean isInPgWal = draft.segmentsAtBranchPoint()
                .anyMatch(segment -> wal.files().containsKey(new WalFileName.Segment(segment))
                        || contents.survey().ownWal().contains(segment));
        return isInPgWal ? fork : null;
    }

    /** Returns the request with the target that PostgreSQL gets. */
    private RestoreRequest aimed(@Nullable Lsn stop) {
        LastTransaction.End end = contents.end();
        return draft.stop()
                .replacing(request.goal())
                .map(request::with)
                .orElseGet(() ->
                        end == null ? reachable(stop) : request.with(end.asTargetOf(request.goal(), draft.backup())));
    }

    private RestoreRequest reachable(@Nullable Lsn stop) {
        if (stop != null) {
            return request.endingBefore(stop);
        }
        return hasNothingToReplay() ? request.withTarget(new RecoveryTarget.Latest()) : request;
    }

    /**
     * Returns whether the target is {@code immediate}, and the checkpoint in the backup's own WAL is the last record that there is.
     * PostgreSQL then never reports that a target was reached, so it gets none.
     */
    private boolean hasNothingToReplay() {
        Header backup = draft.backup();
        return request.destination().standby() == null
                && request.goal().target().kind() == RecoveryTarget.Kind.IMMEDIATE
                && walEndsWithBackup()
                && (backup.backupLabel() == null || backup.redo().equals(backup.lastRecord()));
    }

    private boolean walEndsWithBackup() {
        Lsn streamed = draft.wal().streamedEnd();
        return draft.wal().through() == null
                || (streamed == null ? draft.walEnd() : streamed)
                                .distanceFrom(draft.backup().stop().lsn())
                        < Long.BYTES;
    }

    /**
     * A standby's backup with its own WAL may end after PostgreSQL calls it consistent. And PostgreSQL may notice the target {@code immediate}
     * only at the next record, which neither the backup has, nor an archive that ends with the backup. Source: PostgreSQL 17, {@code recoveryStopsAfter} (xlogrecovery.c).
     */
    private RestoreRequest toLastRecord(RestoreRequest aimed) {
        if (aimed.goal().target().kind() != RecoveryTarget.Kind.IMMEDIATE) {
            return aimed;
        }
        Lsn last = draft.backup().lastRecord();
        if (last == null && draft.wal().through() != null && walEndsWithBackup()) {
            last = draft.log().lastRecordBefore(draft.backup().stop().lsn()).orElse(null);
        }
        return last == null || !last.isAfter(draft.backup().redo())
                ? aimed
                : aimed.with(aimed.goal()
                        .withInclusion(RecoveryGoal.Inclusion.INCLUSIVE)
                        .withTarget(new RecoveryTarget.Position(last)));
    }

    /**
     * Returns whether archive-get may fail for a segment behind the target. PostgreSQL reads ahead and asks for such a segment
     * although the target does not need it, and the error would end the recovery before the target. Nor may it fetch WAL in plain that the origin has encrypted. Source: PostgreSQL 17,
     * {@code XLogPrefetcherNextBlock}.
     */
    private boolean mayFailBehindTarget() {
        WalSegmentSize size = draft.segmentSize();
        // Reading ahead gains little for the WAL of the backup itself.
        return request.goal().target().kind() == RecoveryTarget.Kind.IMMEDIATE
                || !draft.wal().gaps().isEmpty()
                || draft.hasDamagedWal()
                || contents.tde().isEncryptedLater()
                || draft.asFound().segments().stream()
                        .anyMatch(segment -> !segment.start(size).isBefore(draft.until()));
    }
}
