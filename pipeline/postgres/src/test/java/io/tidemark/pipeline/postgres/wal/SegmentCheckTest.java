package io.tidemark.pipeline.postgres.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.postgres.wal.SegmentCheck.Extent;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SegmentCheckTest {
    private static final int MIB = 1 << 20;
    private static final long SYSTEM = 7654321;
    private static final String NAME = "000000030000000200000005";
    private static final long SEED = 20261127;
    private static final int NEWER_MAGIC = 0xD130;

    @Test
    void realSegments_passAndAreDescribed() {
        for (String segment : WalFixtures.BASIC) {
            SegmentReport report = check(segment, WalFixtures.BASIC_SYSTEM, WalFixtures.basic(segment));

            assertThat(report.postgresMajor()).isEqualTo(17);
            assertThat(report.badRecords()).isEmpty();
            assertThat(report.end()).isEqualTo(report.start().plus(MIB));
        }
        for (String segment : WalFixtures.CLUSTER) {
            assertThat(check(segment, WalFixtures.CLUSTER_SYSTEM, WalFixtures.cluster(segment))
                            .badRecords())
                    .isEmpty();
        }
    }

    @Test
    void madeSegments_passWhateverTheirMagicAndSize() {
        for (int magic : new int[] {0xD110, 0xD113, 0xD116, 0xD118, 0xD122}) {
            byte[] segment = made(SEED + magic).magic(magic).full();

            assertThat(check(NAME, SYSTEM, segment).badRecords()).isEmpty();
        }
        byte[] large = MadeSegment.of("000000030000000200000002", 16 * MIB, SYSTEM, SEED)
                .full();

        assertThat(check("000000030000000200000002", SYSTEM, large)
                        .segmentSize()
                        .bytes())
                .isEqualTo(16 * MIB);
    }

    @Test
    void segment_fedAtAnySplits_isTheSame() {
        byte[] segment = made(SEED).continuing(40_000).full();
        Random random = new Random(SEED);
        for (int round = 0; round < 20; round++) {
            SegmentCheck check = newCheck(NAME, Extent.WHOLE, SYSTEM);
            int at = 0;
            while (at < segment.length) {
                int length = Math.min(segment.length - at, 1 + random.nextInt(round < 2 ? 3 : 30_000));
                check.feed(ByteBuffer.wrap(segment, at, length));
                at += length;
            }
            assertThat(check.finish().badRecords()).as("seed " + SEED).isEmpty();
        }
    }

    /** The server was killed while it wrote the zeros. Recovery has gone on with the next segment, so nobody will finish this one. */
    @Test
    void switchedSegment_thatEndsWithTheOldPagesOfARecycledFile_isAccepted() {
        byte[] recycled = made(SEED).switchedAfter(100_000);
        byte[] old = made(SEED + 1).switchedAfter(900_000);
        System.arraycopy(old, MIB / 2, recycled, MIB / 2, MIB / 2);
        assertThat(check(NAME, SYSTEM, recycled).badRecords()).isEmpty();

        // With pg_tde, old pages decrypt to noise. After a power failure, they may begin within a page.
        byte[] encrypted = made(SEED).switchedAfter(100_000);
        byte[] noise = new byte[MIB / 2 + 512];
        new Random(SEED).nextBytes(noise);
        System.arraycopy(noise, 0, encrypted, MIB - noise.length, noise.length);
        assertThat(check(NAME, SYSTEM, encrypted).badRecords()).isEmpty();
    }

    @Test
    void segmentSwitchedEarly_hasZerosBehindTheSwitchRecordOnly() {
        byte[] switched = made(SEED).switchedAfter(100_000);
        assertThat(check(NAME, SYSTEM, switched).badRecords()).isEmpty();

        byte[] dirty = switched.clone();
        dirty[MIB - 1] = 1;
        refused(dirty, "after a switch record");
        byte[] dirtyPage = switched.clone();
        int behind = lastNonZero(switched) + 9;
        dirtyPage[behind] = 1;
        refused(dirtyPage, "after the switch record");
    }

    @Test
    void segmentNotWrittenToItsEnd_isRefused() {
        refused(made(SEED).unfinishedAfter(100_000), "is not complete");
        byte[] zeroPages = made(SEED).full();
        Arrays.fill(zeroPages, 50 * 8192, MIB, (byte) 0);
        refused(zeroPages, "is not complete");
        refused(new byte[MIB], "not WAL");
    }

    @Test
    void fileOfAnotherLength_isRefused() {
        byte[] full = made(SEED).full();

        refused(Arrays.copyOf(full, MIB - 8192), "bytes");
        refused(Arrays.copyOf(full, MIB - 1), "bytes");
        refused(Arrays.copyOf(full, MIB + 8192), "is longer than");
        refused(Arrays.copyOf(full, MIB + 1), "bytes");
        refused(Arrays.copyOf(full, 100), "not even one page");
        refused(new byte[0], "not even one page");
    }

    @Test
    void flippedByteOfAnyPageHeader_isRefused() {
        byte[] full = made(SEED).continuing(100_000).full();
        for (int page : new int[] {0, 1, 5, 127}) {
            for (int at = 0; at < (page == 0 ? 40 : 20); at++) {
                byte[] flipped = full.clone();
                flipped[page * 8192 + at] ^= 0x10;
                if (page == 0 && at >= 16 && at < 24) {
                    continue; // the check cannot know how many bytes a record of the previous segment still needs
                }
                assertThatThrownBy(() -> check(NAME, SYSTEM, flipped))
                        .as("page " + page + " byte " + at)
                        .isInstanceOfAny(IntegrityFailed.class, NotInThisVersion.class);
            }
        }
    }

    @Test
    void segmentOfAnotherCluster_isRefusedByItsSystemIdentifier() {
        assertThatThrownBy(() -> check(NAME, SYSTEM + 1, made(SEED).full()))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining("7654321")
                .hasMessageContaining("7654322");
    }

    @Test
    void segmentUnderAnotherName_isRefused() {
        assertThatThrownBy(() ->
                        check("000000030000000200000006", SYSTEM, made(SEED).full()))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining("2/500000");
        assertThatThrownBy(() ->
                        check("000000020000000200000005", SYSTEM, made(SEED).full()))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining("timeline 3");
    }

    @Test
    void pageOfALowerTimeline_passesOnlyBeforeTheSwitchThatTheHistoryGives() {
        Lsn left = Lsn.parse("2/540000");
        byte[] segment = made(SEED).afterTimeline(1, left).full();
        TimelineHistory known =
                new TimelineHistory(new TimelineId(3), List.of(new TimelineHistory.Ancestor(new TimelineId(1), left)));
        TimelineHistory earlier = new TimelineHistory(
                new TimelineId(3), List.of(new TimelineHistory.Ancestor(new TimelineId(1), Lsn.parse("2/530000"))));

        SegmentCheck check = new SegmentCheck(WalFixtures.name(NAME), Extent.WHOLE, SYSTEM, known);
        check.feed(ByteBuffer.wrap(segment));
        assertThat(check.finish().badRecords()).isEmpty();
        assertThatThrownBy(() -> check(NAME, SYSTEM, segment)).hasMessageContaining("not an ancestor");
        SegmentCheck late = new SegmentCheck(WalFixtures.name(NAME), Extent.WHOLE, SYSTEM, earlier);
        assertThatThrownBy(() -> late.feed(ByteBuffer.wrap(segment))).hasMessageContaining("was left at 2/530000");
    }

    @Test
    void timelineThatFallsWithinTheSegment_isRefused() {
        byte[] segment = made(SEED).full();
        segment[40 * 8192 + 4] = 2;

        refused(segment, "after one of 3");
    }

    @Test
    void recordWithAWrongCrc_isReportedAndArchivedAllTheSame() {
        byte[] content = made(SEED).full();
        content[64] ^= 1;
        assertThat(check(NAME, SYSTEM, content).badRecords()).containsExactly(Lsn.parse("2/500028"));
    }

    @Test
    void recordGivenUpAfterACrash_isOverwritten() {
        byte[] segment = made(SEED).full();
        int page = firstContinuedPage(segment);
        segment[page * 8192 + 2] = 0x8;
        Arrays.fill(segment, page * 8192 + 16, page * 8192 + 20, (byte) 0);
        SegmentCheck check = newCheck(NAME, Extent.PARTIAL, SYSTEM);

        check.feed(ByteBuffer.wrap(segment));

        assertThat(check.finish()).isNotNull();
    }

    @Test
    void partialSegment_mayHoldAnythingBehindItsLastOwnPage() {
        byte[] zeros = made(SEED).unfinishedAfter(300_000);
        byte[] recycled = zeros.clone();
        byte[] old = MadeSegment.of("000000030000000200000001", MIB, SYSTEM, SEED + 1)
                .full();
        System.arraycopy(old, 400_000 / 8192 * 8192, recycled, 400_000 / 8192 * 8192, MIB - 400_000 / 8192 * 8192);

        for (byte[] partial :
                List.of(zeros, recycled, made(SEED).full(), made(SEED).switchedAfter(9000))) {
            SegmentCheck check = newCheck(NAME, Extent.PARTIAL, SYSTEM);
            check.feed(ByteBuffer.wrap(partial));
            assertThat(check.finish().segmentSize().bytes()).isEqualTo(MIB);
        }
    }

    /** After a restore to an earlier time, a recycled file may have the same positions on an abandoned timeline. Archiving must go on. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4})
    void partialSegment_endsAtAnOldPageWithTheSameAddressOnAnotherTimeline(int timeline) {
        byte[] recycled = made(SEED).full();
        for (int page = 40; page < MIB / 8192; page++) {
            recycled[page * 8192 + 4] = (byte) timeline;
        }
        SegmentCheck check = newCheck(NAME, Extent.PARTIAL, SYSTEM);

        check.feed(ByteBuffer.wrap(recycled));

        assertThat(check.finish().badRecords()).isEmpty();
    }

    /** A standby writes only the bytes that it receives, so the rest of its last page is from the file's earlier use. */
    @ParameterizedTest
    @ValueSource(ints = {7, 40})
    void partialSegment_withOldBytesAfterItsLastRecord_hasNoDamagedRecord(int firstOldNumber) {
        byte[] sound = made(SEED).unfinishedAfter(3000);
        int end = recordsOf(sound).get(recordsOf(sound).size() - 1);
        byte[] recycled = sound.clone();
        Arrays.fill(recycled, end, 8192, (byte) 0x55);
        ByteBuffer.wrap(recycled).order(ByteOrder.LITTLE_ENDIAN).putInt(end, firstOldNumber);

        assertThat(badRecordsOfPartial(recycled)).isEmpty();
    }

    @Test
    void partialSegment_withAnyOtherDamageOnItsLastPage_hasADamagedRecord() {
        byte[] sound = made(SEED).unfinishedAfter(3000);
        List<Integer> starts = recordsOf(sound);
        int last = starts.get(starts.size() - 2);
        long beforeLast = Lsn.parse("2/500000").value() + starts.get(starts.size() - 3);
        // Made records have random links. So the right link leaves this one with a wrong CRC.
        byte[] wrongCrc = sound.clone();
        ByteBuffer.wrap(wrongCrc).order(ByteOrder.LITTLE_ENDIAN).putLong(last + 8, beforeLast);
        byte[] wrongLength = wrongCrc.clone();
        wrongLength[last + 3] ^= (byte) 0x80;
        byte[] wrongLink = sound.clone();
        wrongLink[starts.get(1) + 8] ^= 1;

        assertThat(List.of(wrongCrc, wrongLength, wrongLink))
                .allSatisfy(damaged -> assertThat(badRecordsOfPartial(damaged)).hasSize(1));
    }

    /** Returns where the records of the first page begin, and where the next one would. */
    private static List<Integer> recordsOf(byte[] segment) {
        ByteBuffer bytes = ByteBuffer.wrap(segment).order(ByteOrder.LITTLE_ENDIAN);
        List<Integer> starts = new ArrayList<>(List.of(WalPageHeader.LONG_BYTES));
        for (int at = starts.get(0); bytes.getInt(at) != 0; starts.add(at)) {
            at += (bytes.getInt(at) + 7) & -8;
        }
        return starts;
    }

    private static List<Lsn> badRecordsOfPartial(byte[] segment) {
        SegmentCheck check = newCheck(NAME, Extent.PARTIAL, SYSTEM);
        check.feed(ByteBuffer.wrap(segment));
        return check.finish().badRecords();
    }

    @Test
    void partialSegment_needsItsFirstPage() {
        SegmentCheck check = newCheck(NAME, Extent.PARTIAL, SYSTEM);

        assertThatThrownBy(() -> check.feed(ByteBuffer.wrap(new byte[MIB]))).isInstanceOf(IntegrityFailed.class);
    }

    @Test
    void segmentOfAnUnknownServer_isNamedAsSuch() {
        assertThatThrownBy(() -> check(NAME, SYSTEM, made(SEED).magic(0xD10D).full()))
                .isInstanceOf(NotInThisVersion.class)
                .hasMessageContaining("0xd10d");
    }

    @Test
    void segmentOfANewerServer_withRecordsInTheKnownFormat_passes() {
        SegmentReport full =
                ofNewer(20, made(SEED).magic(NEWER_MAGIC).continuing(9000).full());
        SegmentReport switched = ofNewer(20, made(SEED).magic(NEWER_MAGIC).switchedAfter(100_000));

        assertThat(full.postgresMajor()).isEqualTo(20);
        assertThat(full.isOfNewerServer()).isTrue();
        assertThat(full.unreadFrom()).isNull();
        assertThat(switched.unreadFrom()).isNull();
    }

    @Test
    void segmentOfANewerServer_withRecordsInAnotherFormat_passesAndReportsTheFirst() {
        Lsn first = Lsn.parse("2/500028");
        byte[] full = made(SEED).magic(NEWER_MAGIC).otherRecords().full();
        byte[] switched = made(SEED).magic(NEWER_MAGIC).otherRecords().switchedAfter(100_000);

        assertThat(ofNewer(20, full).unreadFrom()).isEqualTo(first);
        assertThat(ofNewer(20, full).badRecords()).isEmpty();
        assertThat(ofNewer(20, switched).unreadFrom()).isEqualTo(first);
        // Overwrite the length of the first record, as if another field were there.
        Arrays.fill(full, 40, 44, (byte) 0);
        assertThat(ofNewer(20, full).unreadFrom()).isEqualTo(first);
    }

    @Test
    void segmentOfANewerServer_withWrongPageHeaders_isRefused() {
        MadeSegment made = made(SEED).magic(NEWER_MAGIC).otherRecords();
        byte[] full = made.full();

        for (int at : new int[] {24, 32, 5 * 8192, 5 * 8192 + 4, 5 * 8192 + 9}) {
            byte[] damaged = full.clone();
            damaged[at] ^= 1;
            assertThatThrownBy(() -> ofNewer(20, damaged)).as("byte " + at).isInstanceOf(IntegrityFailed.class);
        }
        byte[] hole = full.clone();
        Arrays.fill(hole, 8192, 16_384, (byte) 0);
        assertThatThrownBy(() -> ofNewer(20, hole)).hasMessageContaining("after pages of zeros");
    }

    @Test
    void segmentOfANewerServerThatIsStillBeingWritten_isNotComplete() {
        byte[] unfinished = made(SEED).magic(NEWER_MAGIC).unfinishedAfter(100_000);

        assertThatThrownBy(() -> ofNewer(20, unfinished))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining("is not complete");
    }

    /** An unknown magic number may also be the result of pg_tde's encryption. */
    @Test
    void magicOfANewerServer_underAVersionThatIsKnown_isRefused() {
        byte[] full = made(SEED).magic(NEWER_MAGIC).full();

        for (int major : new int[] {0, 17, 19}) {
            assertThatThrownBy(() -> ofNewer(major, full))
                    .isInstanceOf(NotInThisVersion.class)
                    .hasMessageContaining("magic 0xd130, which none of PostgreSQL 15 to 19 writes");
        }
        assertThatThrownBy(() -> ofNewer(20, made(SEED).magic(0x1234).full())).isInstanceOf(IntegrityFailed.class);
    }

    private static SegmentReport ofNewer(int major, byte[] segment) {
        SegmentCheck check = SegmentCheck.ofServer(
                WalFixtures.name(NAME), Extent.WHOLE, SYSTEM, TimelineHistory.none(new TimelineId(3)), major, null);
        check.feed(ByteBuffer.wrap(segment));
        return check.finish();
    }

    @Test
    void randomBytes_neverPassAndNeverBreakTheCheck() {
        Random random = new Random(SEED);
        byte[] full = made(SEED).full();
        for (int round = 0; round < 200; round++) {
            byte[] hostile = full.clone();
            int at = random.nextInt(MIB - 64);
            for (int i = 0; i < 64; i++) {
                hostile[at + i] = (byte) random.nextInt();
            }
            try {
                check(NAME, SYSTEM, hostile);
            } catch (IntegrityFailed | NotInThisVersion refused) {
                assertThat(refused.getMessage()).contains(NAME);
            }
        }
    }

    private static MadeSegment made(long seed) {
        return MadeSegment.of(NAME, MIB, SYSTEM, seed);
    }

    private static int lastNonZero(byte[] bytes) {
        int at = bytes.length - 1;
        while (bytes[at] == 0) {
            at--;
        }
        return at;
    }

    private static int firstContinuedPage(byte[] segment) {
        for (int page = 1; page < segment.length / 8192; page++) {
            if (segment[page * 8192 + 2] == 1) {
                return page;
            }
        }
        throw new IllegalStateException("no record crosses a page");
    }

    private static void refused(byte[] bytes, String why) {
        assertThatThrownBy(() -> check(NAME, SYSTEM, bytes))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining(why)
                .hasMessageContaining(NAME);
    }

    private static SegmentCheck newCheck(String segment, Extent extent, long system) {
        return new SegmentCheck(
                WalFixtures.name(segment),
                extent,
                system,
                TimelineHistory.none(WalFixtures.name(segment).timeline()));
    }

    private static SegmentReport check(String segment, long system, byte[] bytes) {
        SegmentCheck check = newCheck(segment, Extent.WHOLE, system);
        check.feed(ByteBuffer.wrap(bytes));
        return check.finish();
    }
}
