package io.tidemark.pipeline.restore.unarchived;

import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.rmgr.EndRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Finds out when each timeline of the unarchived WAL was last written to, and when its last commit was. Blocks. */
public final class LastUses {
    private LastUses() {}

    public static UnarchivedWal addTo(UnarchivedWal found) throws IOException {
        for (TimelineId timeline : found.segments().keySet().stream()
                .map(WalSegmentName::timeline)
                .distinct()
                .toList()) {
            add(found, timeline);
        }
        return found;
    }

    private static void add(UnarchivedWal found, TimelineId timeline) throws IOException {
        List<WalSegmentName> newestFirst = found.segments().descendingKeySet().stream()
                .filter(segment -> segment.timeline().equals(timeline))
                .toList();
        AtomicReference<@Nullable Instant> commit = new AtomicReference<>();
        Path last = null;
        for (WalSegmentName segment : newestFirst) {
            last = found.segments().get(segment);
            found.records(segment, record -> EndRecord.commit(record).ifPresent(one -> commit.set(one.time())));
            if (commit.get() != null) {
                break;
            }
        }
        found.used(timeline, Files.getLastModifiedTime(requireNonNull(last)).toInstant(), commit.get());
    }
}
