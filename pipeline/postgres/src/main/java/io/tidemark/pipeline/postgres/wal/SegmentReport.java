package io.tidemark.pipeline.postgres.wal;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentSize;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The results of checking a segment.
 *
 * @param postgresMajor the version that wrote it; see {@link #isOfNewerServer}
 * @param start position of its first byte
 * @param end position after its last byte, also for a partial segment
 * @param badRecords the first few records with a wrong CRC-32C or length; replay will stop there
 * @param tdeRecords pg_tde's records about principal keys and key providers, at most {@link #MAX_TDE_RECORDS}. If a record
 *     continues in the next segment, its main data is incomplete.
 * @param tdeFrom position of pg_tde's first record of any kind, which only a server with its library can replay; null if there
 *     is none
 * @param parameterChanges the first few records about settings that a standby must have at least as high. If a record continues
 *     in the next segment, its main data is incomplete.
 * @param unreadFrom position of a newer server's first record in an unknown format, from which on records were not checked;
 *     null if all records were read
 * @param seam null if a record is damaged, or if the server is newer
 */
public record SegmentReport(
        int postgresMajor,
        long systemIdentifier,
        WalSegmentSize segmentSize,
        Lsn start,
        Lsn end,
        List<Lsn> badRecords,
        List<WalRecord> tdeRecords,
        @Nullable Lsn tdeFrom,
        List<WalRecord> parameterChanges,
        @Nullable Lsn unreadFrom,
        @Nullable Seam seam) {
    /** If a report has so many, there may be more. */
    public static final int MAX_TDE_RECORDS = 4096;

    /** A server writes such a record when it starts with other settings. */
    public static final int MAX_PARAMETER_CHANGES = 256;

    /** If a report has so many, there may be more. */
    public static final int MAX_BAD_RECORDS = 8;

    public SegmentReport {
        badRecords = List.copyOf(badRecords);
        tdeRecords = List.copyOf(tdeRecords);
        parameterChanges = List.copyOf(parameterChanges);
    }

    /** Whether a newer server wrote the segment, so that its records may be only partly checked. */
    public boolean isOfNewerServer() {
        return KnownPostgres.isNewer(postgresMajor);
    }
}
