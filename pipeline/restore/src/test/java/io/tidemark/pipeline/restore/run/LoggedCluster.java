package io.tidemark.pipeline.restore.run;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.postgres.wal.SegmentCheck;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.postgres.wal.log.LogInspector;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.log.LogFactsField;
import io.tidemark.pipeline.repository.catalog.manifest.ClusterFacts;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.TestBackup;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A repository in memory with backups, and with WAL whose records a test writes. Segments have 1 MiB. By default, the
 * repository has no facts about their content.
 */
final class LoggedCluster implements AutoCloseable {
    private static final int RECORD_HEADER_BYTES = 24;
    static final SystemIdentifier SYSTEM = SystemIdentifier.parse(Long.toUnsignedString(MadeWal.SYSTEM));
    static final ClusterFacts CLUSTER = new ClusterFacts(
            SYSTEM, 17, 1700, 202406281, WalSegmentSize.MIN, 8192, 8192, 131072, /* checksumVersion= */ 1);

    private final TestRepository repository = new TestRepository(SYSTEM);
    private final MadeWal wal = MadeWal.ofDefaults();

    MadeWal wal() {
        return wal;
    }

    TestRepository repository() {
        return repository;
    }

    /** Stores a backup. */
    void backup(String label, Instant ended) {
        backup(label, ended, same -> {});
    }

    /** @param meanwhile writes records during the backup */
    void backup(String label, Instant ended, Consumer<MadeWal> meanwhile) {
        Lsn redo = wal.record(0, 0x20, new byte[50]);
        meanwhile.accept(wal);
        Lsn stop = wal.record(0, 0x20, new byte[50]);
        TestBackup.ofDirectory(Backups.of(
                        CLUSTER, Backups.header(label, 1, redo.toString(), stop.toString(), ended.toString())))
                .directory("pg_wal/archive_status")
                .store(repository);
    }

    /** Returns all segments as the server has them. The last one ends with zeros. */
    SortedMap<WalSegmentName, byte[]> segments() {
        SortedMap<WalSegmentName, byte[]> segments = new TreeMap<>();
        byte[] all = wal.wholeSegments();
        int size = WalSegmentSize.MIN.bytes();
        for (int at = 0; at < all.length; at += size) {
            segments.put(
                    WalSegmentName.of(TimelineId.FIRST, wal.start().plus(at), WalSegmentSize.MIN),
                    Arrays.copyOfRange(all, at, at + size));
        }
        return segments;
    }

    /** Stores all segments. */
    void archive() {
        segments().forEach(this::archive);
    }

    void archive(WalSegmentName segment, byte[] content) {
        repository.put(ObjectNames.segment(SYSTEM, segment), content, facts -> facts, TestRepository.ARCHIVED);
    }

    /**
     * Stores all segments with the facts that an inspector finds in them.
     *
     * @param damaged the record that gets a wrong byte
     */
    void archiveWithDamage(Lsn damaged) {
        segments().forEach((segment, content) -> {
            long at = damaged.distanceFrom(segment.start(WalSegmentSize.MIN));
            if (at >= 0 && at < content.length) {
                content[(int) at + RECORD_HEADER_BYTES + 4] ^= 1;
            }
            LogInspector inspector = new LogInspector();
            SegmentCheck check = SegmentCheck.ofServer(
                    segment,
                    SegmentCheck.Extent.PARTIAL,
                    SYSTEM.value(),
                    TimelineHistory.none(TimelineId.FIRST),
                    /* serverMajor= */ 17,
                    inspector);
            check.feed(ByteBuffer.wrap(content));
            LogFacts found = inspector.facts(check.finish().badRecords());
            repository.put(
                    ObjectNames.segment(SYSTEM, segment),
                    content,
                    facts -> LogFactsField.into(facts, found),
                    TestRepository.ARCHIVED);
        });
    }

    @Override
    public void close() {
        repository.keyring().close();
    }
}
