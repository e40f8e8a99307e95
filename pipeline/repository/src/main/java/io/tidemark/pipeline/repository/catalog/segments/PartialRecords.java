package io.tidemark.pipeline.repository.catalog.segments;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.RmgrId;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalEnd;
import io.tidemark.pipeline.postgres.wal.WalPageHeader;
import io.tidemark.pipeline.postgres.wal.WalReader;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.MainData;
import io.tidemark.pipeline.postgres.wal.rmgr.XlogData;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.pipeline.repository.stage.WrittenEnd;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Reads the records of one {@code .partial} file, and tells how they relate to a branch point. */
final class PartialRecords {
    private static final int ALIGNMENT = 8;

    private final Lsn start;
    private final Lsn branch;
    private final WalReader reader;
    private Lsn lastEnd = Lsn.INVALID;
    private long fingerprint;
    private boolean isOfOtherHistory;
    private boolean mayHaveATarget;

    private PartialRecords(WalSegmentName segment, WalSegmentSize size, Lsn branch) {
        this.start = segment.start(size);
        this.branch = branch;
        this.reader = new WalReader(segment, TimelineHistory.assumed(segment.timeline()), this::add);
    }

    /** @param content given; it is read to its end, which proves its bytes */
    static Mono<PartialRecords> of(WalSegmentName segment, WalSegmentSize size, Lsn branch, Flux<ByteBuf> content) {
        return Buffers.fold(
                content,
                () -> new PartialRecords(segment, size, branch),
                (records, buffer) -> records.reader.feed(buffer.nioBuffer()));
    }

    private void add(WalRecord record) {
        Lsn end = record.end().plus(ALIGNMENT - 1).alignedDown(ALIGNMENT);
        if (end.isAfter(branch)) {
            isOfOtherHistory |= record.start().lsn().isBefore(branch);
        } else {
            // The rest of a record from the segment before may be that of a commit.
            mayHaveATarget |= !lastEnd.isValid() && record.start().lsn().isAfter(start.plus(WalPageHeader.LONG_BYTES))
                    || record.resourceManager().equals(RmgrId.XACT)
                    || MainData.of(record) instanceof XlogData.RestorePoint;
            lastEnd = end;
            fingerprint = 31 * fingerprint + Objects.hash(end, record.xid(), MainData.timeOf(record));
        }
    }

    /** Returns where its WAL ends: at the branch point, or earlier if its server had less. */
    Lsn end() {
        WalEnd found = reader.finish();
        if (found.kind() == WalEnd.Kind.NOT_SUPPORTED) {
            // The records of a newer server cannot be read here. PostgreSQL finds their end itself.
            return branch;
        }
        if (lastEnd.isValid()) {
            return lastEnd;
        }
        // The file may have only the rest of a record that began in the segment before it.
        Lsn written = Collections.min(List.of(WrittenEnd.of(found), branch));
        return written.isAfter(start.plus(WalPageHeader.LONG_BYTES)) || written.equals(branch) ? written : start;
    }

    /** A timeline is always left between two records. So a server that has a record across the branch point has written other WAL. */
    boolean isOfOtherHistory() {
        return isOfOtherHistory;
    }

    /** Whether it may end a transaction, or have a restore point, before the branch point. */
    boolean mayHaveATarget() {
        return mayHaveATarget || !lastEnd.isValid();
    }

    /** Whether both have the same records up to the branch point. */
    boolean agreesWith(PartialRecords other) {
        return fingerprint == other.fingerprint;
    }
}
