package io.tidemark.pipeline.server.start;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.restore.draft.Draft;
import io.tidemark.pipeline.restore.log.LastTransaction;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Where recovery must end, by what the plan has read in the WAL. PostgreSQL takes a record that it cannot read for the end of the
 * WAL, and it obeys settings that somebody has changed since the restore. In both cases it comes up without an error.
 *
 * @param earliest recovery has missed something if it ends before this position
 * @param latest recovery has gone past the target if it ends after this position; null if the plan does not know a limit
 * @param aim whether PostgreSQL was given a target
 */
record ExpectedEnd(Lsn earliest, @Nullable Lsn latest, Aim aim, TimelinePath path, WalSegmentSize size) {
    private static final int PAGE_BYTES = 8192;
    private static final int SHORT_HEADER = 24;
    private static final int LONG_HEADER = 40;
    private static final int ALIGNMENT = 8;
    private static final String NO_TARGET = "no recovery target specified";
    private static final Pattern TARGET_SETTING = Pattern.compile("recovery_target(_lsn|_name|_time|_xid)?");

    enum Aim {
        TARGET,
        /** A target after which recovery stops, and that may be a record of any kind. */
        TARGET_RECORD,
        END_OF_WAL
    }

    /** May read the last WAL of the plan from the repository. */
    static ExpectedEnd of(RestorePlan plan) {
        Draft draft = plan.draft();
        RecoveryTarget target = plan.request().goal().target();
        Aim aim = plan.settings().stream()
                        .anyMatch(setting ->
                                TARGET_SETTING.matcher(setting.name()).matches()
                                        && !setting.value().isEmpty())
                ? Aim.TARGET
                : Aim.END_OF_WAL;
        Lsn exact = exact(draft, target).orElse(null);
        if (exact != null && aim == Aim.END_OF_WAL && draft.branchPoint().isPresent()) {
            // WAL of the last timeline may arrive before the server starts.
            return new ExpectedEnd(exact, null, aim, draft.path(), draft.segmentSize());
        }
        if (exact == null) {
            return new ExpectedEnd(earliest(plan), null, aim, draft.path(), draft.segmentSize());
        }
        // If the target itself is replayed and switches the segment, recovery ends where the next segment begins.
        boolean maySwitch = target.kind() == RecoveryTarget.Kind.LSN
                && plan.request().goal().inclusion() == RecoveryGoal.Inclusion.INCLUSIVE;
        return new ExpectedEnd(exact, exact, maySwitch ? Aim.TARGET_RECORD : aim, draft.path(), draft.segmentSize());
    }

    private static Optional<Lsn> exact(Draft draft, RecoveryTarget target) {
        return Optional.ofNullable(draft.stop().instead()).or(() -> switch (target.kind()) {
            case LATEST -> draft.branchPoint();
            // A backup of a standby may be consistent before the position that its manifest has.
            case IMMEDIATE -> Optional.empty();
            case TIME, LSN, XID, NAME -> draft.stop().position();
        });
    }

    private static Lsn earliest(RestorePlan plan) {
        Draft draft = plan.draft();
        Lsn redo = draft.backup().redo();
        RecoveryTarget target = plan.request().goal().target();
        if (target instanceof RecoveryTarget.Position position) {
            return position.lsn();
        }
        LastTransaction last = new LastTransaction(draft.log(), draft.backup(), draft.walEnd());
        if (target.kind() != RecoveryTarget.Kind.LATEST) {
            return last.replacementFor(plan.request().goal())
                    .filter(end -> end.lsn().isAfter(draft.backup().stop().lsn()))
                    .map(ExpectedEnd::after)
                    .orElse(redo);
        }
        // Without a known transaction, recovery must at least have come to the last segment.
        return last.known()
                .map(ExpectedEnd::after)
                .orElseGet(() -> draft.wal().through() == null
                        ? redo
                        : draft.walEnd().plus(-draft.segmentSize().bytes()));
    }

    private static Lsn after(LastTransaction.End transaction) {
        return transaction.lsn().plus(ALIGNMENT);
    }

    /**
     * Returns what is wrong with a promotion; empty if it is as planned.
     *
     * @param left with {@code end} and {@code reason}, the last line of the new timeline's history file
     */
    Optional<String> faultOf(TimelineId left, Lsn end, String reason) {
        if (aim != Aim.END_OF_WAL && reason.equals(NO_TARGET)) {
            return Optional.of("PostgreSQL no longer had a recovery target, and has replayed all WAL up to " + end);
        }
        Optional<TimelinePath.Leg> leg = path.leg(left);
        Lsn fork = leg.map(TimelinePath.Leg::end).orElse(null);
        if (leg.isEmpty() || (fork != null && border(end).isAfter(border(fork)))) {
            return Optional.of("recovery has ended at " + end + " on timeline " + left.number()
                    + ", which is not on the plan's path (" + path + ")");
        }
        return faultOf(end);
    }

    /** Does the same for the position alone. */
    Optional<String> faultOf(Lsn end) {
        if (border(end).isBefore(border(earliest))) {
            return Optional.of(
                    "recovery has ended at " + end + ", before the target: it had to replay the WAL up to " + earliest);
        }
        if (latest == null || !border(end).isAfter(border(latest))) {
            return Optional.empty();
        }
        boolean switched = aim == Aim.TARGET_RECORD
                && border(end).equals(latest.alignedDown(size.bytes()).plus(size.bytes()));
        return switched
                ? Optional.empty()
                : Optional.of("recovery has ended at " + end + ", after the target: it had to stop at " + latest);
    }

    /** Returns the same position for the end of a record and for the start of the next one, between which padding and a page header may lie. */
    private Lsn border(Lsn lsn) {
        Lsn aligned = lsn.plus(ALIGNMENT - 1).alignedDown(ALIGNMENT);
        Lsn page = aligned.alignedDown(PAGE_BYTES);
        int header = page.equals(page.alignedDown(size.bytes())) ? LONG_HEADER : SHORT_HEADER;
        return aligned.distanceFrom(page) <= header ? page : aligned;
    }
}
