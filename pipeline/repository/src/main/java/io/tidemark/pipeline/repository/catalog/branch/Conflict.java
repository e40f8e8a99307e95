package io.tidemark.pipeline.repository.catalog.branch;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.layout.BranchName;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import org.jspecify.annotations.Nullable;

/**
 * Two servers have written one timeline, and no person has decided for the WAL that was stored first. The times of archiving decide nothing: a
 * server whose WAL is refused never archives last.
 *
 * @param stored names the branch that was stored first; null if all of it has expired or cannot be read
 * @param refused names the branch that is kept as conflicting WAL, by the first file that differs
 * @param isDecided whether a person has chosen the refused branch. Its server still archives nothing until it is promoted
 * @param beginsAnew whether the refused branch continues no WAL at all, as after {@code pg_resetwal}
 */
public record Conflict(@Nullable BranchName stored, BranchName refused, boolean isDecided, boolean beginsAnew) {

    public TimelineId timeline() {
        return refused.timeline();
    }

    /** Returns the first segment that differs. If the history files differ, that is the timeline's segment 0. */
    public WalSegmentName first() {
        return first(refused.file());
    }

    private static WalSegmentName first(String file) {
        WalFileName name = WalFileName.parse(file).orElseThrow();
        return name.segment().orElse(new WalSegmentName(name.timeline(), 0, 0));
    }

    /** Whether a backup may belong to only one of the two branches. */
    public boolean disputes(Header backup) {
        return disputes(refused.file(), backup);
    }

    /** Does the same for branches that differ from this segment or history file on. */
    public static boolean disputes(String file, Header backup) {
        WalSegmentName first = first(file);
        return backup.timeline().equals(first.timeline())
                && backup.stop().lsn().isAfter(first.start(backup.cluster().segmentSize()));
    }

    /** Returns what a person has to do. */
    public String remedy() {
        if (isDecided) {
            return "branch " + refused + " is kept, but its server archives nothing yet: " + StoredHistory.NEW_NUMBER;
        }
        return "decide which server is production, and stop the other one. If it is the refused one: "
                + ShownCommand.of("timeline", "--keep-branch", refused)
                + (stored == null
                        ? ""
                        : ". If it is the one that was stored first: "
                                + ShownCommand.of("timeline", "--keep-branch", stored));
    }
}
