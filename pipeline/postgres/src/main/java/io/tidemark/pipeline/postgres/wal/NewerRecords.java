package io.tidemark.pipeline.postgres.wal;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records of a server that is newer than this version of Tidemark, as long as they have the known format. When a
 * record has another format, the rest is not checked. That is no damage, and a segment with correct page headers is still
 * archived.
 */
final class NewerRecords {
    private final RecordSequence records;
    private @Nullable Lsn unreadFrom;

    NewerRecords(RecordSequence records) {
        this.records = records;
    }

    /** Returns the position of the first record in another format; null if there was none. */
    @Nullable
    Lsn unreadFrom() {
        return unreadFrom;
    }

    /**
     * Whether all records could be read and zeros follow them: then the server has not finished this segment.
     *
     * @param zeros whether whole pages of zeros followed
     */
    boolean areUnfinished(boolean zeros) {
        return unreadFrom == null && !records.isSwitched() && (zeros || records.end() != null);
    }

    /** @param page the whole page from index 0 on, lent */
    void page(WalPageHeader header, ByteBuffer page) {
        if (unreadFrom != null) {
            return;
        }
        if (records.end() != null) {
            // Zeros before a written page belong to a record in another format.
            unreadFrom = records.recordStart();
            return;
        }
        try {
            records.page(header, page);
        } catch (IntegrityFailed otherThanBefore) {
            unreadFrom = header.address();
            return;
        }
        if (!records.badRecords().isEmpty()) {
            unreadFrom = records.badRecords().get(0);
        } else if (records.end() != null
                && !isZero(page, (int) records.recordStart().distanceFrom(header.address()))) {
            unreadFrom = records.recordStart();
        }
    }

    private static boolean isZero(ByteBuffer page, int from) {
        for (int i = from; i < WalPageHeader.PAGE_BYTES; i++) {
            if (page.get(i) != 0) {
                return false;
            }
        }
        return true;
    }
}
