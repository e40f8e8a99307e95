package io.tidemark.pipeline.search.gaps;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.expiry.ExpiredWal;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.stops.GapCause;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.TestBackup;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.sinks.ObjectName;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The first backup ends in segment 3 at 2 o'clock on 27 November, and the later backup in segment 7 one day later. */
@Tag("slow")
final class GapReportTest {
    private static final Instant FIRST = Instant.parse("2026-11-27T02:00:00Z");
    private static final Instant LATER = Instant.parse("2026-11-28T02:00:00Z");
    private static final BackupLabel LABEL = new BackupLabel("20261127T020000Z-3f0c9a");

    private final TestRepository planted = new TestRepository();

    private void backup(String label, int segment, Instant time) {
        String start = "0/" + segment + "000028";
        String stop = "0/" + (segment + 1) + "000120";
        String labelFile = "START WAL LOCATION: " + start + " (file " + segment(segment) + ")\n";
        TestBackup.ofDirectory(
                        Backups.header(label, 1, start, stop, time.toString(), BackupOrigin.PRIMARY, labelFile, null))
                .store(planted);
    }

    private void segments(int first, int last) {
        for (int number = first; number <= last; number++) {
            put(ObjectNames.segment(Backups.SYSTEM, segment(number)), Facts.WAL, new byte[] {(byte) number});
        }
    }

    private void put(ObjectName name, String kind, byte[] content) {
        planted.put(
                name,
                content,
                facts -> TestRepository.facts(kind, facts.digest(), Instant.EPOCH)
                        .with("segmentSize", WalSegmentSize.DEFAULT.bytes()),
                Instant.EPOCH);
    }

    private static WalSegmentName segment(int number) {
        return new WalSegmentName(TimelineId.FIRST, 0, number);
    }

    private GapReport report() {
        try (Repository repository = planted.opened()) {
            return GapReport.of(repository, null).orElseThrow();
        }
    }

    private static WalSegmentName second(int number) {
        return segment(number).withTimeline(new TimelineId(2));
    }

    @Test
    void gapBetweenTwoBackups_preventsRestoresToTheTimeBetweenThem() {
        segments(2, 3);
        segments(5, 9);
        backup(LABEL.toString(), 2, FIRST);
        backup("20261128T020000Z-3f0c9b", 6, LATER);

        GapReport report = report();

        assertThat(report.blocking()).isNull();
        assertThat(report.gaps()).singleElement().satisfies(gap -> {
            assertThat(gap.first()).isEqualTo(segment(4)).isEqualTo(gap.last());
            assertThat(gap.why()).isEqualTo(WalGap.Why.LOST);
            assertThat(gap.before()).isEqualTo(LABEL);
            assertThat(gap.after()).isNotNull();
            assertThat(gap.lost()).isEqualTo(new WalGap.Lost(FIRST, LATER));
        });
    }

    @Test
    void gapAfterTheLastBackup_preventsRestoresToEveryMomentAfterIt() {
        MadeWal wal = MadeWal.of(16 << 20, 8192, 17);
        for (int segment = 1; segment < 4; segment++) {
            wal.commit(700 + segment, FIRST.plusSeconds(segment));
            wal.switched();
        }
        byte[] all = wal.wholeSegments();
        for (int segment = 2; segment < 4; segment++) {
            byte[] one = Arrays.copyOfRange(all, (segment - 1) << 24, segment << 24);
            // Writes the system identifier into the header of the first page.
            ByteBuffer.wrap(one).order(ByteOrder.LITTLE_ENDIAN).putLong(24, Backups.SYSTEM.value());
            put(ObjectNames.segment(Backups.SYSTEM, segment(segment)), Facts.WAL, one);
        }
        segments(6, 7);
        backup(LABEL.toString(), 2, FIRST);

        GapReport report = report();

        assertThat(report.gaps()).singleElement().isEqualTo(report.blocking());
        assertThat(report.gaps().get(0))
                .isEqualTo(new WalGap(
                        segment(4),
                        segment(5),
                        2,
                        WalGap.Why.LOST,
                        GapCause.MISSING,
                        FIRST.plusSeconds(3),
                        LABEL,
                        null,
                        new WalGap.Lost(FIRST.plusSeconds(3), null)));
    }

    @Test
    void gapBeforeTheOldestBackup_preventsNoRestore() {
        segments(0, 0);
        segments(2, 4);
        backup(LABEL.toString(), 2, FIRST);

        assertThat(report().gaps()).singleElement().satisfies(gap -> {
            assertThat(gap.lost()).isNull();
            assertThat(gap.after()).isEqualTo(LABEL);
        });
    }

    @Test
    void expiredWal_isReportedAsExpired() {
        segments(2, 3);
        segments(5, 9);
        backup(LABEL.toString(), 2, FIRST);
        backup("20261128T020000Z-3f0c9b", 6, LATER);
        ExpiredWal.Range range = new ExpiredWal.Range(segment(4), segment(4), null);
        put(
                ObjectNames.expiredWal(Backups.SYSTEM, 1),
                "expired",
                new ExpiredWal(1, Instant.EPOCH, List.of(range)).write());

        assertThat(report().gaps()).singleElement().satisfies(gap -> {
            assertThat(gap.why()).isEqualTo(WalGap.Why.EXPIRED);
            assertThat(gap.first()).isEqualTo(segment(4));
            assertThat(gap.lost()).isEqualTo(new WalGap.Lost(FIRST, LATER));
        });
    }

    /** The old server crashed before it had archived segment 4, and the new server's segment 5 is missing too. */
    @Test
    void missingSegmentsAtAPromotion_areFound() {
        segments(2, 3);
        backup(LABEL.toString(), 2, FIRST);
        put(
                ObjectNames.history(Backups.SYSTEM, new TimelineId(2)),
                Facts.HISTORY,
                "1\t0/5000100\tno recovery target specified\n".getBytes(StandardCharsets.UTF_8));
        put(ObjectNames.segment(Backups.SYSTEM, second(6)), Facts.WAL, new byte[] {6});

        GapReport report = report();

        assertThat(report.gaps()).extracting(WalGap::first).containsExactly(segment(4), second(5));
        assertThat(report.blocking()).isEqualTo(report.gaps().get(0));
    }

    /** The promoted server was lost before its first segment, so only the file had the last commits. */
    @Test
    void damagedPartialFile_isAGap_untilTheNewTimelineHasItsSegment() {
        segments(2, 3);
        backup(LABEL.toString(), 2, FIRST);
        put(
                ObjectNames.history(Backups.SYSTEM, new TimelineId(2)),
                Facts.HISTORY,
                "1\t0/4000100\tno recovery target specified\n".getBytes(StandardCharsets.UTF_8));
        assertThat(report().gaps()).isEmpty();
        planted.store()
                .plant(
                        ObjectNames.partial(Backups.SYSTEM, segment(4), "0123456789abcdef")
                                .value(),
                        new byte[500]);

        GapReport report = report();

        assertThat(report.gaps()).extracting(WalGap::first).containsExactly(segment(4));
        assertThat(report.blocking()).isEqualTo(report.gaps().get(0));

        put(ObjectNames.segment(Backups.SYSTEM, second(4)), Facts.WAL, new byte[] {4});

        assertThat(report().gaps()).isEmpty();
    }

    /** A restore would ask for segments 5 and 6 of timeline 2. Timeline 3 never had files with these numbers. */
    @Test
    void timelineWithoutAnyWal_isNamedAsARestoreWouldNameIt() {
        segments(2, 3);
        backup(LABEL.toString(), 2, FIRST);
        TimelineId third = new TimelineId(3);
        put(
                ObjectNames.history(Backups.SYSTEM, third),
                Facts.HISTORY,
                "1\t0/5000100\tfirst\n2\t0/7000100\tsecond\n".getBytes(StandardCharsets.UTF_8));
        put(ObjectNames.segment(Backups.SYSTEM, second(7).withTimeline(third)), Facts.WAL, new byte[] {7});

        assertThat(report().gaps())
                .extracting(gap -> gap.first() + " " + gap.last())
                .containsExactly(segment(4) + " " + segment(4), second(5) + " " + second(6));
    }
}
