package io.tidemark.pipeline.repository.catalog.cluster;

import static io.tidemark.pipeline.repository.catalog.cluster.TransactionFiles.COMMITTED;
import static io.tidemark.pipeline.repository.catalog.cluster.TransactionFiles.GROUP_BYTES;
import static io.tidemark.pipeline.repository.catalog.cluster.TransactionFiles.MEMBERS;
import static io.tidemark.pipeline.repository.catalog.cluster.TransactionFiles.OFFSETS;
import static io.tidemark.pipeline.repository.catalog.cluster.TransactionFiles.PAGES_IN_SEGMENT;
import static io.tidemark.pipeline.repository.catalog.cluster.TransactionFiles.XACT;

import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.repository.catalog.cluster.ReplayedChange.Kind;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * The files in {@code pg_xact} and {@code pg_multixact}. They must cover the IDs from the oldest one that a database may still have to
 * the next one of the control file.
 *
 * <p>Source: PostgreSQL 15 to 19, access/transam/clog.c, multixact.c and slru.c.
 */
record TransactionLogs(Header backup, BackupListing listing, ClusterFiles files) {
    static final Set<String> DIRECTORIES = Set.of(XACT, OFFSETS, MEMBERS);

    private static final long IDS = 1L << 32;
    private static final int FIRST_NORMAL_XID = 3;

    /**
     * @param frozenXids {@code datfrozenxid} of all databases
     * @param oldestMultis their {@code datminmxid}
     */
    List<MissingPart> missing(byte[] control, List<Long> frozenXids, List<Long> oldestMultis) {
        String where = PgControl.PATH + " of backup " + backup.label();
        PgControl.Counters stated = PgControl.counters(ByteBuffer.wrap(control), where);
        PgControl.Counters ids = new PgControl.Counters(
                oldest(stated.oldestXid(), frozenXids, stated.nextXid()),
                stated.nextXid(),
                oldest(stated.oldestMulti(), oldestMultis, stated.nextMulti()),
                stated.nextMulti(),
                stated.nextMember());
        // The control file is copied last. After a later checkpoint it covers segments that began when their directory
        // had been copied.
        boolean isLater =
                !PgControl.parse(ByteBuffer.wrap(control), where).redo().equals(backup.redo());
        long offsets = layout().segmentBytes() / layout().offsetBytes();
        List<MissingPart> missing = new ArrayList<>();
        absent(XACT, between(ids.oldestXid(), ids.nextXid(), xidsInSegment()), isLater)
                .forEach(number -> missing.add(part(XACT, number, Kind.XACT_SEGMENT, Kind.XACT_TRUNCATION)));
        absent(OFFSETS, between(ids.oldestMulti(), ids.nextMulti(), offsets), isLater)
                .forEach(number -> missing.add(part(OFFSETS, number, Kind.OFFSETS_SEGMENT, Kind.MULTIXACT_TRUNCATION)));
        absent(MEMBERS, members(ids), isLater)
                .forEach(number -> missing.add(part(MEMBERS, number, Kind.MEMBERS_SEGMENT, Kind.MULTIXACT_TRUNCATION)));
        return missing;
    }

    /**
     * Returns the oldest ID that is needed. VACUUM removes segments by the limits of the databases, and a crash before the next checkpoint leaves the
     * control file's limit as it was. Either may be the later one in a backup. IDs wrap around, so they are compared by their distance from the next one.
     */
    private static long oldest(long ofControl, List<Long> ofDatabases, long next) {
        long age = ofDatabases.stream()
                .mapToLong(id -> Math.max(0, (int) (next - id)))
                .max()
                .orElse(IDS);
        return age < Math.floorMod(next - ofControl, IDS) ? Math.floorMod(next - age, IDS) : ofControl;
    }

    /** Returns the segments from the oldest ID to the last one that was used. IDs wrap around. */
    private static long[] between(long oldest, long next, long inSegment) {
        long last = Math.max(0, next - 1) / inSegment;
        long first = oldest == next ? last : oldest / inSegment;
        long all = IDS / inSegment;
        return LongStream.rangeClosed(first, first + Math.floorMod(last - first, all))
                .map(number -> number % all)
                .toArray();
    }

    /** The control file does not say where the members begin, unless none was ever removed. */
    private long[] members(PgControl.Counters ids) {
        long inSegment = PAGES_IN_SEGMENT * 4L * (backup.cluster().blockSize() / GROUP_BYTES);
        if (ids.nextMember() > 0 && ids.nextMember() % inSegment == 0 && ids.oldestMulti() == ids.nextMulti()) {
            return new long[0];
        }
        long last = Math.max(0, ids.nextMember() - 1) / inSegment;
        Long lowest = listing.segments(MEMBERS).ceiling(0L);
        long first = ids.oldestMulti() == 1 ? 0 : lowest == null ? last : Math.min(lowest, last);
        return LongStream.rangeClosed(first, last).toArray();
    }

    private LongStream absent(String directory, long[] needed, boolean mayEndEarlier) {
        Set<Long> present = listing.segments(directory);
        int count = needed.length;
        while (mayEndEarlier && count > 1 && !present.contains(needed[count - 1])) {
            count--;
        }
        return Arrays.stream(needed, 0, count).filter(number -> !present.contains(number));
    }

    private MissingPart part(String directory, long number, Kind creation, Kind truncation) {
        return MissingPart.of(layout().path(directory, number), creation.of(0, number), truncation.any());
    }

    private TransactionFiles layout() {
        return new TransactionFiles(
                backup.cluster().blockSize(), backup.cluster().postgres());
    }

    /** Each transaction has two bits. */
    private long xidsInSegment() {
        return layout().segmentBytes() * 4;
    }

    /** Whether a transaction has committed; true for 0. Without its bits it counts as committed, because VACUUM removes the rows of others before the bits. */
    boolean hasCommitted(long xid) {
        long segment = xid / xidsInSegment();
        int at = (int) (xid % xidsInSegment() / 4);
        return xid < FIRST_NORMAL_XID
                || !listing.segments(XACT).contains(segment)
                || files.beginning(FilePath.of(layout().path(XACT, segment)))
                        .map(bits -> at >= bits.length || TransactionFiles.status(bits[at], xid) == COMMITTED)
                        .orElse(true);
    }
}
