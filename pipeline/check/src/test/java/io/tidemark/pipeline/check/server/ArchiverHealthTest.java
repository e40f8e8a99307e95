package io.tidemark.pipeline.check.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.check.health.Health;
import io.tidemark.pipeline.check.health.Observation;
import io.tidemark.pipeline.check.health.RecoveryTime;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.postgres.ArchiverState;
import io.tidemark.pipeline.postgres.WalProtection;
import io.tidemark.pipeline.postgres.pgwal.ArchiverProcess;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import io.tidemark.pipeline.postgres.pgwal.WalDirectory;
import io.tidemark.pipeline.runtime.cluster.FirstBackup;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The probe judges by the files that wait, not by the time of the last archived one. */
final class ArchiverHealthTest {
    private static final Instant NOW = States.NOW;
    private static final long SEGMENT = 16L << 20;
    private static final long GIB = 1L << 30;

    private static final ArchiverState WORKS =
            new ArchiverState(4, "000000010000000000000004", NOW, 0, null, null, NOW);

    private static Finding judged(ArchiverState archiver, long files, Duration age, long freeBytes) {
        WaitingWal waiting = new WaitingWal(files, files * SEGMENT, files == 0 ? null : NOW.minus(age));
        return judged(new Observation.Wal(
                new WalDirectory(
                        waiting,
                        freeBytes,
                        freeBytes,
                        null,
                        ArchiverProcess.UNKNOWN,
                        Map.of(),
                        null,
                        null,
                        WalProtection.UNKNOWN,
                        null),
                waiting,
                archiver,
                null));
    }

    private static Finding judged(Observation.Wal wal) {
        return Health.of(new Observation(
                        Observation.Observer.CHECK,
                        new ClusterSettings("prod", null, null, null, null),
                        NOW,
                        wal,
                        List.of(),
                        null,
                        List.of(),
                        FirstBackup.State.DUE,
                        RecoveryTime.Way.ORDINARY))
                .get(0);
    }

    @Test
    void segmentsThatWait_areCountedAndSayHowLongTheDiskLasts() {
        Finding finding = judged(WORKS, 33, Duration.ofSeconds(66), 100 * GIB);

        assertThat(finding.verdict()).isEqualTo(Verdict.WARN);
        assertThat(finding.text())
                .isEqualTo(
                        "33 files wait to be archived (528.0 MiB), the oldest for 66 s; the disk of pg_wal has 100.0 GiB free,"
                                + " enough for 3 h at this pace; last archived 000000010000000000000004 0 s ago");
        assertThat(finding.figures())
                .containsEntry("waitingFiles", 33L)
                .containsEntry("waitingBytes", 33 * SEGMENT)
                .containsEntry("oldestWaitingSeconds", 66L)
                .containsKey("diskLastsSeconds");
    }

    @Test
    void oneSegmentOnItsWay_isOk() {
        assertThat(judged(WORKS, 1, Duration.ofSeconds(1), 3 * GIB)).satisfies(finding -> {
            assertThat(finding.verdict()).isEqualTo(Verdict.OK);
            assertThat(finding.text()).startsWith("1 file waits to be archived (16.0 MiB), the oldest for 1 s; last");
        });
        assertThat(judged(WORKS, 0, Duration.ZERO, GIB).text()).startsWith("nothing waits; last archived");
    }

    @Test
    void segmentsThatWaitTooLong_orFillTheDisk_areAFailure() {
        assertThat(judged(WORKS, 3, Duration.ofMinutes(11), 1000 * GIB).kind()).isEqualTo(FailureKind.POSTGRES);
        assertThat(judged(WORKS, 300, Duration.ofMinutes(6), 20 * GIB).kind()).isEqualTo(FailureKind.POSTGRES);
        assertThat(judged(WORKS, 300, Duration.ofMinutes(6), 1000 * GIB).verdict())
                .isEqualTo(Verdict.WARN);
    }

    @Test
    void archiverThatFails_isAFailureThatSaysSoFirst() {
        ArchiverState fails = new ArchiverState(
                4,
                "000000010000000000000004",
                NOW.minus(Duration.ofHours(3)),
                12,
                "000000010000000000000005",
                NOW.minusSeconds(7),
                NOW);

        assertThat(judged(fails, 2, Duration.ofSeconds(100), GIB)).satisfies(finding -> {
            assertThat(finding.kind()).isEqualTo(FailureKind.POSTGRES);
            assertThat(finding.text())
                    .startsWith(
                            "archiving of 000000010000000000000005 fails, last tried 7 s ago (12 failures); last archived "
                                    + "000000010000000000000004 3 h ago; 2 files wait");
            assertThat(finding.hint()).contains("server's log");
        });
    }

    @Test
    void serverThatIsDown_isJudgedByItsFiles() {
        assertThat(judged(null, 40, Duration.ofHours(2), GIB)).satisfies(finding -> {
            assertThat(finding.verdict()).isEqualTo(Verdict.FAIL);
            assertThat(finding.text()).startsWith("40 files wait to be archived (640.0 MiB), the oldest for 2 h");
        });
        assertThat(judged(Observation.Wal.in(null, null)).verdict()).isEqualTo(Verdict.SKIPPED);
    }
}
