package io.tidemark.pipeline.maintenance.retention;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.needs.DatedBackup;
import io.tidemark.pipeline.repository.catalog.needs.KnownTimeline;
import io.tidemark.pipeline.repository.catalog.needs.SystemTimeline;
import io.tidemark.pipeline.repository.catalog.needs.WalStretch;
import io.tidemark.pipeline.repository.catalog.needs.WindowNeeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Which backups and which WAL a policy keeps, and why.
 *
 * @param verdicts one for each backup, the oldest first
 * @param wal the parts of WAL that are kept; they may overlap
 * @param decided the timelines that this decision covers; all WAL of other timelines is kept
 * @param window the timelines of the recovery window, each with the backup at which the rules let it begin
 */
public record RetentionDecision(
        List<Verdict> verdicts, List<WalStretch> wal, Set<SystemTimeline> decided, List<WindowNeeds.Base> window) {

    /**
     * The decision about one backup.
     *
     * @param reasons in words for people: all rules that keep it, or why none does
     */
    public record Verdict(
            DatedBackup backup,
            boolean kept,
            List<String> reasons,
            @Nullable Objection objection) {
        public Verdict(DatedBackup backup, boolean kept, List<String> reasons) {
            this(backup, kept, reasons, null);
        }

        public Verdict {
            reasons = List.copyOf(reasons);
        }
    }

    public RetentionDecision {
        verdicts = List.copyOf(verdicts);
        wal = List.copyOf(wal);
        decided = Set.copyOf(decided);
    }

    /** Returns the decision that nothing expires. */
    public static RetentionDecision keepingAll(List<DatedBackup> backups, String why) {
        Reasons reasons = new Reasons(backups);
        backups.forEach(backup -> reasons.add(backup, why));
        return new RetentionDecision(reasons.verdicts(), List.of(), Set.of(), List.of());
    }

    /**
     * Returns whether a file with WAL is kept.
     *
     * @param start the first position in the file
     * @param end the first position after it
     */
    public boolean needsWal(SystemIdentifier system, TimelineId timeline, Lsn start, Lsn end) {
        return !decided.contains(new SystemTimeline(system, timeline))
                || wal.stream()
                        .anyMatch(stretch -> stretch.system().equals(system)
                                && stretch.timeline().equals(timeline)
                                && stretch.touches(start, end));
    }

    /** Returns the kept backups, the oldest first. */
    public List<DatedBackup> kept() {
        return verdicts.stream().filter(Verdict::kept).map(Verdict::backup).toList();
    }

    /** Returns a decision that keeps one more backup, and more WAL. */
    RetentionDecision keeping(DatedBackup backup, String why, List<WalStretch> more) {
        return new RetentionDecision(
                verdicts.stream()
                        .map(own -> own.kept() || !own.backup().equals(backup)
                                ? own
                                : new Verdict(backup, /* kept= */ true, List.of(why)))
                        .toList(),
                Stream.concat(wal.stream(), more.stream()).distinct().toList(),
                decided,
                window);
    }

    /** Returns a decision that also keeps what another one keeps on the way to one timeline. */
    RetentionDecision and(RetentionDecision other, KnownTimeline line) {
        return and(other, "for timeline " + line.timeline().number() + ", ", stretch -> stretch.onTheWayTo(line));
    }

    /** Returns a decision that also keeps what the policy keeps if only the sound backups count. */
    RetentionDecision andOfSound(RetentionDecision other) {
        return and(other, "without the damaged backups, ", stretch -> stretch);
    }

    /** Returns a decision that also keeps all that another one keeps. */
    public RetentionDecision and(RetentionDecision other) {
        return and(other, "", stretch -> stretch);
    }

    private RetentionDecision and(RetentionDecision other, String when, UnaryOperator<WalStretch> stretches) {
        Map<DatedBackup, Verdict> kept = new HashMap<>();
        for (Verdict verdict : other.verdicts) {
            if (verdict.kept()) {
                kept.put(
                        verdict.backup(),
                        new Verdict(
                                verdict.backup(),
                                /* kept= */ true,
                                verdict.reasons().stream().map(when::concat).toList()));
            }
        }
        List<WalStretch> both = new ArrayList<>(wal);
        other.wal.forEach(stretch -> both.add(stretches.apply(stretch)));
        return new RetentionDecision(
                verdicts.stream()
                        .map(own -> own.kept() ? own : kept.getOrDefault(own.backup(), own))
                        .toList(),
                both,
                decided,
                Stream.concat(window.stream(), other.window.stream()).distinct().toList());
    }
}
