package io.tidemark.pipeline.restore.unarchived;

import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How pg_tde has encrypted the WAL in one directory.
 *
 * @param files the key files of the server that wrote it
 * @param ranges lent by {@link OldKeys}. Some ranges may have no key
 * @param lack why keys are missing; null if none is
 */
public record WalKeys(
        TdeFiles files, WalRangeTable ranges, @Nullable KeysFailed lack) {
    /** For WAL that is not encrypted. */
    public static WalKeys none() {
        return new WalKeys(TdeFiles.none(), WalRangeTable.of(List.of()), null);
    }

    /** Returns the ranges that one segment needs. */
    WalRangeTable of(WalSegmentName segment, WalSegmentSize size) {
        return ranges.part(new WalLocation(segment.timeline(), segment.start(size)), size.bytes());
    }

    boolean encrypts(WalSegmentName segment, WalSegmentSize size) {
        return ranges.hasEncrypted(new WalLocation(segment.timeline(), segment.start(size)), size.bytes());
    }
}
