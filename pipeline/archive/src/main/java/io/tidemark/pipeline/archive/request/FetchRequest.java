package io.tidemark.pipeline.archive.request;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import java.nio.file.Path;

/**
 * Describes one file that PostgreSQL asks for.
 *
 * @param destination where the file must be written: an absolute path, or one that starts in the data directory
 * @param branchPoints behind which the WAL of earlier timelines is not delivered
 */
public record FetchRequest(WalFileName file, Path destination, RecoveryRules rules, BranchPoints branchPoints) {
    /** Returns the request of the same server for another segment. */
    public FetchRequest forSegment(WalSegmentName segment, Path otherDestination) {
        return new FetchRequest(new WalFileName.Segment(segment), otherDestination, rules, branchPoints);
    }

    /**
     * Returns whether the destination is the one that a recovering server names. PostgreSQL removes that file before it asks, and
     * synchronises it when it renames it. Source: PostgreSQL 18, {@code RestoreArchivedFile} and {@code KeepFileRestoredFromArchive}
     * (xlogarchive.c).
     */
    public boolean isOfServer() {
        return destination.equals(Path.of("pg_wal", "RECOVERYXLOG"))
                || destination.equals(Path.of("pg_wal", "RECOVERYHISTORY"));
    }

    /** Returns whether the restore has seen the whole segment in a repository, on this timeline or another one. */
    public boolean isPlanned() {
        WalSegmentName last = rules.through();
        return last != null
                && file.segment()
                        .filter(asked -> asked.withTimeline(last.timeline()).compareTo(last) <= 0)
                        .isPresent();
    }
}
