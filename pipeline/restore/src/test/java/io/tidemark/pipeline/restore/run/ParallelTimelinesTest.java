package io.tidemark.pipeline.restore.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.postgres.wal.log.ChangedFiles;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.TimelineMark;
import io.tidemark.pipeline.repository.catalog.log.LogFactsField;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.TestBackup;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.repository.catalog.testing.Wal;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.sinks.ObjectName;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Timeline 2 left timeline 1 in segment 5 and began at three o'clock. A restore asks only if timeline 1 was used after that. */
final class ParallelTimelinesTest {

    private static final Header BACKUP =
            Backups.header("20261127T020000Z-0a1b2c", 1, "0/3000028", "0/30000A0", "2026-11-27T02:00:00Z");
    private static final Instant BEGUN = TestRepository.ARCHIVED;
    private static final Instant LATER = BEGUN.plusSeconds(600);

    private final TestRepository paris = new TestRepository();
    private final TestRepository oslo = new TestRepository();

    @TempDir
    private Path scratch;

    @BeforeEach
    void fork() {
        TestBackup.ofDirectory(BACKUP).store(paris);
        TestBackup.ofDirectory(BACKUP).store(oslo);
        paris.wal(1, 3, 5).wal(2, 5, 6).history(2, "1\t0/5000100\tno recovery target specified\n");
        oslo.wal(1, 3, 5);
    }

    @AfterEach
    void wipe() {
        paris.keyring().close();
        oslo.keyring().close();
    }

    @Test
    void olderCommits_thatTheRestoredServerArchivesLater_needNoChoice() {
        commit(paris, 1, 6, BEGUN.minusSeconds(1));

        assertThat(timeline(latest())).isEqualTo(2);
    }

    @Test
    void laterCommit_needsAChoice_forEachTargetThatBothMayHold() {
        commit(paris, 1, 6, BEGUN.plusSeconds(1));

        for (RecoveryTarget target : List.of(
                new RecoveryTarget.Latest(),
                new RecoveryTarget.Time(BEGUN),
                new RecoveryTarget.Immediate(),
                new RecoveryTarget.Name("a"))) {
            assertThatThrownBy(() -> timeline(latest().withTarget(target)))
                    .isInstanceOf(RefusedForSafety.class)
                    .hasMessageContaining("timelines 1 and 2 were in use at the same time");
        }
        assertThat(timeline(latest().withTimeline(Wal.timeline(1)))).isEqualTo(1);
        assertThat(timeline(Requests.withFollow(latest(), RecoveryGoal.Follow.LATEST)))
                .isEqualTo(2);
        assertThat(timeline(latest().withTarget(new RecoveryTarget.Time(BEGUN.minusSeconds(1)))))
                .isEqualTo(1);
    }

    @Test
    void laterCommit_thatOnlyAnotherRepositoryHas_needsAChoice() {
        commit(oslo, 1, 6, BEGUN.plusSeconds(1));

        assertThatThrownBy(() -> timeline(latest())).hasMessageContaining("in use at the same time");
    }

    @Test
    void lateSegmentThatIsDamaged_needsAChoice() {
        paris.store()
                .plant(ObjectNames.segment(Backups.SYSTEM, Wal.segment(1, 6)).value(), new byte[100]);

        assertThatThrownBy(() -> timeline(latest())).hasMessageContaining("in use at the same time");
    }

    @Test
    void lastMarkInAnyRepository_decides_unlessItIsDamaged() {
        commit(paris, 1, 6, BEGUN.plusSeconds(1));

        mark(oslo, 2, 1);
        assertThat(timeline(latest())).isEqualTo(1);
        mark(paris, 2, 2);
        assertThatThrownBy(() -> timeline(latest())).hasMessageContaining("in use at the same time");
        oslo.store().plant(name(2, 3).value(), new byte[100]);
        assertThatThrownBy(() -> timeline(latest())).hasMessageContaining("in use at the same time");
    }

    @Test
    void abandonedOldPrimary_stillHasTheTimesBeforeThePromotion() {
        commit(paris, 1, 6, BEGUN.plusSeconds(1));
        mark(paris, 1, 1);

        assertThat(timeline(latest())).isEqualTo(2);
        assertThat(timeline(latest().withTarget(new RecoveryTarget.Time(BEGUN.minusSeconds(1)))))
                .isEqualTo(1);
    }

    private static void commit(TestRepository repository, int timeline, long segment, Instant time) {
        MadeWal wal = MadeWal.from(new Lsn(segment << 24), Wal.SIZE.bytes());
        LogFacts.Ends ends = new LogFacts.Ends(1, 0, time, time, wal.commit(700, time));
        LogFacts facts = new LogFacts(
                1,
                null,
                ends,
                null,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                Set.of(),
                ChangedFiles.UNKNOWN,
                null);
        repository.put(
                ObjectNames.segment(Backups.SYSTEM, Wal.segment(timeline, segment)),
                wal.bytes(),
                stored -> LogFactsField.into(stored, facts),
                LATER);
    }

    private static void mark(TestRepository repository, int timeline, int number) {
        repository.put(name(timeline, number), new byte[] {1}, facts -> facts, LATER);
    }

    private static ObjectName name(int timeline, int number) {
        return new TimelineMark(Backups.SYSTEM, Wal.timeline(timeline), TimelineMark.Subject.TIMELINE, number)
                .objectName();
    }

    private RestoreRequest latest() {
        return RestoreRequest.latest(scratch.resolve("data"));
    }

    private long timeline(RestoreRequest request) {
        return Running.plan(request, Sources.of(paris, "paris", paris.store()), Sources.of(oslo, "oslo", oslo.store()))
                .draft()
                .path()
                .timeline()
                .number();
    }
}
