package io.tidemark.pipeline.search.gaps;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.keys.RepositoryAccess;
import io.tidemark.pipeline.maintenance.init.RepositoryFixture;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.expiry.ExpiredWal;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.stops.GapCause;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.scheduler.Schedulers;

/** The fixture's backup ends in segment 3 at 2 o'clock on 27 November, and the later backup in segment 7 one day later. */
@Tag("slow")
final class GapReportTest {
    private static final Instant FIRST = Instant.parse("2026-11-27T02:00:00Z");
    private static final Instant LATER = Instant.parse("2026-11-28T02:00:00Z");

    private final RepositoryFixture fixture = new RepositoryFixture();

    private GapReport report() {
        try (Repository repository = new RepositoryAccess(fixture.access(), Schedulers.immediate())
                .open("a", Requirement.REQUIRED, fixture.store)
                .blockOptional()
                .orElseThrow()) {
            return GapReport.of(repository, null).orElseThrow();
        }
    }

    private static WalSegmentName second(int number) {
        return RepositoryFixture.segment(number).withTimeline(new TimelineId(2));
    }

    @Test
    void gapBetweenTwoBackups_preventsRestoresToTheTimeBetweenThem() {
        fixture.segments(2, 3);
        fixture.segments(5, 9);
        fixture.backup();
        fixture.laterBackup();

        GapReport report = report();

        assertThat(report.blocking()).isNull();
        assertThat(report.gaps()).singleElement().satisfies(gap -> {
            assertThat(gap.first()).isEqualTo(RepositoryFixture.segment(4)).isEqualTo(gap.last());
            assertThat(gap.why()).isEqualTo(WalGap.Why.LOST);
            assertThat(gap.before()).isEqualTo(RepositoryFixture.LABEL);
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
            ByteBuffer.wrap(one).order(ByteOrder.LITTLE_ENDIAN).putLong(24, RepositoryFixture.SYSTEM.value());
            fixture.put(
                    ObjectNames.segment(RepositoryFixture.SYSTEM, RepositoryFixture.segment(segment)), Facts.WAL, one);
        }
        fixture.segments(6, 7);
        fixture.backup();

        GapReport report = report();

        assertThat(report.gaps()).singleElement().isEqualTo(report.blocking());
        assertThat(report.gaps().get(0))
                .isEqualTo(new WalGap(
                        RepositoryFixture.segment(4),
                        RepositoryFixture.segment(5),
                        2,
                        WalGap.Why.LOST,
                        GapCause.MISSING,
                        FIRST.plusSeconds(3),
                        RepositoryFixture.LABEL,
                        null,
                        new WalGap.Lost(FIRST.plusSeconds(3), null)));
    }

    @Test
    void gapBeforeTheOldestBackup_preventsNoRestore() {
        fixture.segments(0, 0);
        fixture.segments(2, 4);
        fixture.backup();

        assertThat(report().gaps()).singleElement().satisfies(gap -> {
            assertThat(gap.lost()).isNull();
            assertThat(gap.after()).isEqualTo(RepositoryFixture.LABEL);
        });
    }

    @Test
    void expiredWal_isReportedAsExpired() {
        fixture.segments(2, 3);
        fixture.segments(5, 9);
        fixture.backup();
        fixture.laterBackup();
        ExpiredWal.Range range = new ExpiredWal.Range(RepositoryFixture.segment(4), RepositoryFixture.segment(4), null);
        fixture.put(
                ObjectNames.expiredWal(RepositoryFixture.SYSTEM, 1),
                "expired",
                new ExpiredWal(1, Instant.EPOCH, List.of(range)).write());

        assertThat(report().gaps()).singleElement().satisfies(gap -> {
            assertThat(gap.why()).isEqualTo(WalGap.Why.EXPIRED);
            assertThat(gap.first()).isEqualTo(RepositoryFixture.segment(4));
            assertThat(gap.lost()).isEqualTo(new WalGap.Lost(FIRST, LATER));
        });
    }

    /** The old server crashed before it had archived segment 4, and the new server's segment 5 is missing too. */
    @Test
    void missingSegmentsAtAPromotion_areFound() {
        fixture.segments(2, 3);
        fixture.backup();
        fixture.put(
                ObjectNames.history(RepositoryFixture.SYSTEM, new TimelineId(2)),
                Facts.HISTORY,
                "1\t0/5000100\tno recovery target specified\n".getBytes(StandardCharsets.UTF_8));
        fixture.put(ObjectNames.segment(RepositoryFixture.SYSTEM, second(6)), Facts.WAL, new byte[] {6});

        GapReport report = report();

        assertThat(report.gaps()).extracting(WalGap::first).containsExactly(RepositoryFixture.segment(4), second(5));
        assertThat(report.blocking()).isEqualTo(report.gaps().get(0));
    }

    /** The promoted server was lost before its first segment, so only the file had the last commits. */
    @Test
    void damagedPartialFile_isAGap_untilTheNewTimelineHasItsSegment() {
        fixture.segments(2, 3);
        fixture.backup();
        fixture.put(
                ObjectNames.history(RepositoryFixture.SYSTEM, new TimelineId(2)),
                Facts.HISTORY,
                "1\t0/4000100\tno recovery target specified\n".getBytes(StandardCharsets.UTF_8));
        assertThat(report().gaps()).isEmpty();
        fixture.store.plant(
                ObjectNames.partial(RepositoryFixture.SYSTEM, RepositoryFixture.segment(4), "0123456789abcdef")
                        .value(),
                new byte[500]);

        GapReport report = report();

        assertThat(report.gaps()).extracting(WalGap::first).containsExactly(RepositoryFixture.segment(4));
        assertThat(report.blocking()).isEqualTo(report.gaps().get(0));

        fixture.put(ObjectNames.segment(RepositoryFixture.SYSTEM, second(4)), Facts.WAL, new byte[] {4});

        assertThat(report().gaps()).isEmpty();
    }

    /** A restore would ask for segments 5 and 6 of timeline 2. Timeline 3 never had files with these numbers. */
    @Test
    void timelineWithoutAnyWal_isNamedAsARestoreWouldNameIt() {
        fixture.segments(2, 3);
        fixture.backup();
        TimelineId third = new TimelineId(3);
        fixture.put(
                ObjectNames.history(RepositoryFixture.SYSTEM, third),
                Facts.HISTORY,
                "1\t0/5000100\tfirst\n2\t0/7000100\tsecond\n".getBytes(StandardCharsets.UTF_8));
        fixture.put(
                ObjectNames.segment(RepositoryFixture.SYSTEM, second(7).withTimeline(third)), Facts.WAL, new byte[] {7
                });

        assertThat(report().gaps())
                .extracting(gap -> gap.first() + " " + gap.last())
                .containsExactly(
                        RepositoryFixture.segment(4) + " " + RepositoryFixture.segment(4), second(5) + " " + second(6));
    }
}
