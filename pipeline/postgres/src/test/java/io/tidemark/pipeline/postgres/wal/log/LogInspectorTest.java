package io.tidemark.pipeline.postgres.wal.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.postgres.wal.ReadWal;
import io.tidemark.pipeline.postgres.wal.SegmentCheck;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.log.LogFacts.Part;
import io.tidemark.pipeline.postgres.wal.rmgr.MainData;
import io.tidemark.pipeline.postgres.wal.rmgr.XactData;
import io.tidemark.pipeline.postgres.wal.rmgr.XlogData;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares the facts of single segments with those of the whole log. */
final class LogInspectorTest {
    private static final long SEED = 20261224_01;
    private static final int MIB = WalSegmentSize.MIN.bytes();
    private static final Instant NOON = Instant.parse("2026-11-22T12:00:00Z");

    /** Kinds of records that have facts, with the part that must be marked as cut if the record is not reported. */
    private enum Sample {
        COMMIT(34, Part.ENDS),
        ABORT(34, Part.ENDS),
        DROP(70, Part.REMOVALS),
        RESTORE_POINT(98, Part.RESTORE_POINTS);

        private final int bytes;
        private final Part part;

        Sample(int bytes, Part part) {
            this.bytes = bytes;
            this.part = part;
        }

        /** Adds the record to the log and returns its position. */
        Lsn in(MadeWal wal) {
            return switch (this) {
                case COMMIT -> wal.commit(750, NOON);
                case ABORT -> wal.abort(750, NOON);
                case DROP -> wal.dropTable(750, NOON, 5, 16430, 16432);
                case RESTORE_POINT -> wal.restorePoint("here", NOON);
            };
        }

        Stream<Lsn> told(LogFacts facts) {
            return switch (this) {
                case COMMIT, ABORT -> Stream.ofNullable(facts.ends()).map(LogFacts.Ends::last);
                case DROP -> facts.removals().stream().map(LogFacts.Removal::lsn);
                case RESTORE_POINT -> facts.restorePoints().stream().map(LogFacts.RestorePoint::lsn);
            };
        }
    }

    @ParameterizedTest
    @EnumSource(Sample.class)
    void recordAcrossSegments_isInTheFactsOfOneOfThem_orTheFirstIsMarkedAsCut(Sample sample) {
        for (int before = 0; before <= sample.bytes + 48; before += 8) {
            MadeWal made = MadeWal.ofDefaults();
            made.record(0, 0x20, new byte[MIB - before - 40 - (MIB / 8192 - 1) * 24 - 29]);
            Lsn start = sample.in(made);
            made.record(0, 0x20, new byte[20]);

            List<LogFacts> facts = facts(made);

            String where = before + " bytes before the segment's end";
            boolean cut = facts.get(0).isCut(sample.part);
            assertThat(facts.stream().flatMap(sample::told).toList())
                    .as(where)
                    .isEqualTo(cut ? List.of() : List.of(start));
            assertThat(facts.stream().mapToLong(LogFacts::records).sum())
                    .as(where)
                    .isEqualTo(ReadWal.of(made).records().size());
            assertThat(facts.get(0).isCut(Part.CHECKPOINTS)).as(where).isFalse();
            assertThat(facts.get(facts.size() - 1).cut()).as(where).isEmpty();
        }
    }

    @Test
    void factsOfAllSegments_agreeWithTheRecordsOfTheLog() {
        for (int round = 0; round < 6; round++) {
            MadeWal made = MadeWal.ofMuch(new Random(SEED + round), 3 * MIB);
            List<WalRecord> read = ReadWal.of(made).records();

            List<LogFacts> facts = facts(made);

            String seed = "seed " + (SEED + round);
            List<Lsn> points = starts(read, XlogData.RestorePoint.class);
            List<Lsn> told = facts.stream().flatMap(Sample.RESTORE_POINT::told).toList();
            assertThat(points).as(seed).containsAll(told);
            assertThat(points.size() - told.size()).as(seed).isEqualTo(cut(facts, Part.RESTORE_POINTS));
            int ends = starts(read, XactData.Commit.class).size()
                    + starts(read, XactData.Abort.class).size();
            long counted = facts.stream()
                    .map(LogFacts::ends)
                    .mapToLong(one -> one == null ? 0 : one.commits() + one.aborts())
                    .sum();
            assertThat(ends - counted).as(seed).isEqualTo(cut(facts, Part.ENDS));
            assertThat(facts.stream().flatMap(one -> one.damage().stream()))
                    .as(seed)
                    .isEmpty();
        }
    }

    @Test
    void largestTransactions_areFoundAmongAnyNumber() {
        MadeWal made = MadeWal.ofDefaults();
        for (int xid = 1000; xid < 3000; xid++) {
            made.record(10, 0x30, xid, new byte[xid % 100]);
            made.commit(xid, NOON);
        }
        made.record(10, 0x30, 999, new byte[3000]);
        made.record(10, 0x30, 1500, new byte[2000]);

        LogFacts facts = facts(made).get(0);

        assertThat(facts.transactions()).hasSize(LogFacts.MOST_TRANSACTIONS);
        assertThat(facts.transactions().get(0)).isEqualTo(new LogFacts.Transaction(999, 1, 3029));
        assertThat(facts.xids()).isEqualTo(new LogFacts.XidRange(999, 2999));
    }

    private static long cut(List<LogFacts> facts, Part part) {
        return facts.stream().filter(one -> one.isCut(part)).count();
    }

    private static List<Lsn> starts(List<WalRecord> records, Class<? extends MainData> kind) {
        return records.stream()
                .filter(record -> kind.isInstance(MainData.of(record)))
                .map(record -> record.start().lsn())
                .toList();
    }

    private static List<LogFacts> facts(MadeWal made) {
        byte[] all = made.wholeSegments();
        List<LogFacts> facts = new ArrayList<>();
        for (int at = 0; at < all.length; at += MIB) {
            LogInspector inspector = new LogInspector();
            SegmentCheck check = SegmentCheck.ofServer(
                    WalSegmentName.of(TimelineId.FIRST, made.start().plus(at), WalSegmentSize.MIN),
                    SegmentCheck.Extent.PARTIAL,
                    MadeWal.SYSTEM,
                    TimelineHistory.none(TimelineId.FIRST),
                    17,
                    inspector);
            check.feed(ByteBuffer.wrap(Arrays.copyOfRange(all, at, at + MIB)));
            facts.add(inspector.facts(check.finish().badRecords()));
        }
        return facts;
    }
}
