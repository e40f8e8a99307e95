package io.tidemark.pipeline.restore.draft;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import io.tidemark.pipeline.restore.log.LastTransaction;
import io.tidemark.pipeline.restore.log.ReplayedLog;

/** An archived segment that a plan could not read, and the reason. */
public record CorruptSegment(WalSegmentName segment, RuntimeException why) {
    /** Returns the error for a recovery that needs this segment. It names the last transaction that can be restored. Blocks. */
    IntegrityFailed refusal(ReplayedLog log, Header backup) {
        Lsn start = segment.start(backup.cluster().segmentSize());
        String earlier = new LastTransaction(log, backup, start)
                .known()
                .filter(last -> !last.lsn().isBefore(backup.stop().lsn()))
                .map(last -> "--lsn " + last.lsn() + " is the last transaction before it, of "
                        + TargetTime.setting(last.time()))
                .orElse("--lsn with a position before " + start);
        return new IntegrityFailed(
                "WAL " + segment + " on the way to the target cannot be used: " + why.getMessage(),
                "`tidemark verify --repair` takes it from another repository, and `tidemark archive-push` from a pg_wal that still"
                        + " has it. You can restore to an earlier point: " + earlier,
                why);
    }
}
