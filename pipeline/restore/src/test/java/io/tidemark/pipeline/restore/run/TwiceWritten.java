package io.tidemark.pipeline.restore.run;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.manifest.ClusterFacts;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.repository.catalog.testing.Wal;
import io.tidemark.sinks.ObjectName;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/**
 * The WAL of a server that was set back to a snapshot. Both histories are the same up to a position in segment 3. Segments have
 * 1 MiB, and the first one is number 1.
 */
final class TwiceWritten {
    static final WalSegmentSize SIZE = WalSegmentSize.MIN;
    static final ClusterFacts CLUSTER =
            new ClusterFacts(Backups.SYSTEM, 17, 1700, 202406281, SIZE, 8192, 8192, 131072, 1);

    private static final Instant POSTGRES_EPOCH = Instant.parse("2000-01-01T00:00:00Z");
    private static final Instant MORNING = Instant.parse("2026-11-27T03:00:00Z");
    private static final long SEED = 20_261_127;

    private final Written common = new Written(SEED, MORNING);
    private final Backup backup;
    private final Written first;
    private final Backup backupOfFirst;
    private final Written second;
    private final Written secondPromoted;
    private final Lsn promotedAt;

    /** Where a backup began and ended. */
    record Backup(Lsn start, Lsn stop) {}

    TwiceWritten() {
        backup = common.backup();
        common.fillTo(3.4);
        first = common.again(SEED + 1, MORNING.plusSeconds(600));
        first.fillTo(4.5);
        backupOfFirst = first.backup();
        first.fillTo(7.1);
        second = common.again(SEED + 2, MORNING.plusSeconds(1200));
        second.fillTo(5.3);
        promotedAt = second.position();
        secondPromoted = second.again(SEED + 3, MORNING.plusSeconds(1800));
        secondPromoted.wal.timeline(2);
        secondPromoted.fillTo(7.1);
        second.fillTo(7.1);
    }

    /** A backup in segment 1, which both histories have. */
    Backup backup() {
        return backup;
    }

    /** A backup in segment 4 of the first history. */
    Backup backupOfFirst() {
        return backupOfFirst;
    }

    Written first() {
        return first;
    }

    Written second() {
        return second;
    }

    /** The second history, with a promotion to timeline 2 in segment 5. */
    Written secondPromoted() {
        return secondPromoted;
    }

    Lsn promotedAt() {
        return promotedAt;
    }

    /** The WAL of one history, from segment 1 on. */
    static final class Written {
        private final MadeWal wal = MadeWal.ofDefaults();
        private final List<Consumer<MadeWal>> records = new ArrayList<>();
        private final Random random;
        /** all segments; set when nothing more is written */
        private byte[] whole = {};

        private final Instant begun;

        private Written(long seed, Instant begun) {
            this.random = new Random(seed);
            this.begun = begun;
        }

        /** Returns a copy with the same records, to which other records can be added. */
        private Written again(long seed, Instant from) {
            Written copy = new Written(seed, from);
            records.forEach(copy::write);
            return copy;
        }

        private void write(Consumer<MadeWal> record) {
            records.add(record);
            record.accept(wal);
        }

        private Backup backup() {
            Lsn start = position();
            write(made -> made.record(0, 0x20, new byte[100]));
            write(made -> made.record(0, 0x50, little(start.value())));
            return new Backup(start, position());
        }

        /** Returns the position of the next record. */
        private Lsn position() {
            Lsn end = wal.position();
            return end.plus(-end.value() & 7);
        }

        private void fillTo(double segments) {
            while (position().value() < segments * SIZE.bytes()) {
                byte[] data = new byte[100 + random.nextInt(8000)];
                random.nextBytes(data);
                write(made -> made.record(0, 0x20, data));
                Instant time = begun.plusMillis(records.size());
                byte[] micros = little(Duration.between(POSTGRES_EPOCH, time).toNanos() / 1000);
                write(made -> made.record(1, 0, micros));
            }
        }

        private static byte[] little(long value) {
            return ByteBuffer.allocate(Long.BYTES)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .putLong(value)
                    .array();
        }

        byte[] segment(int number) {
            if (whole.length == 0) {
                whole = wal.bytes();
            }
            return Arrays.copyOfRange(whole, (number - 1) * SIZE.bytes(), number * SIZE.bytes());
        }

        String sha256(int number) {
            return TestRepository.digest(segment(number)).sha256();
        }

        /** Returns the name that {@code --branch} takes. */
        String name(int number) {
            return segmentName(1, number) + "." + sha256(number).substring(0, 16);
        }

        void store(TestRepository repository, int timeline, int from, int to) {
            for (int number = from; number <= to; number++) {
                put(repository, ObjectNames.segment(Backups.SYSTEM, segmentName(timeline, number)), number);
            }
        }

        /** @return the names of the objects */
        List<String> keepAsRivals(TestRepository repository, int timeline, int from, int to) {
            List<String> names = new ArrayList<>();
            for (int number = from; number <= to; number++) {
                WalSegmentName segment = segmentName(timeline, number);
                ObjectName name = ObjectNames.rival(
                        Backups.SYSTEM,
                        segment.timeline(),
                        segment.toString(),
                        sha256(number).substring(20, 36));
                put(repository, name, number);
                names.add(name.value());
            }
            return names;
        }

        private void put(TestRepository repository, ObjectName name, int number) {
            repository.put(name, segment(number), facts -> facts.with("node", "db1"), begun.plusSeconds(number));
        }

        private static WalSegmentName segmentName(int timeline, int number) {
            return WalSegmentName.of(Wal.timeline(timeline), new Lsn((long) number * SIZE.bytes()), SIZE);
        }
    }
}
