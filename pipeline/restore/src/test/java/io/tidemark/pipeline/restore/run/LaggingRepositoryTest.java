package io.tidemark.pipeline.restore.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.TestBackup;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.restore.draft.SystemChoice;
import io.tidemark.pipeline.restore.plan.Planner;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.sinks.StoreUnavailable;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;

/**
 * Two repositories after a failover. The old primary went on for a while, and archived into the repository "oslo", which knows
 * nothing of the new timeline. What was committed since then is in "paris".
 */
final class LaggingRepositoryTest {
    private static final Header BACKUP =
            Backups.header("20261127T020000Z-0a1b2c", 1, "0/3000028", "0/30000A0", "2026-11-27T02:00:00Z");

    private final TestRepository paris = new TestRepository();
    private final TestRepository oslo = new TestRepository();

    @TempDir
    private Path scratch;

    @BeforeEach
    void failover() {
        TestBackup.ofDirectory(BACKUP).store(paris);
        TestBackup.ofDirectory(BACKUP).store(oslo);
        paris.wal(1, 3, 4).wal(2, 5, 6).history(2, "1\t0/5000100\tno recovery target specified\n");
        oslo.wal(1, 3, 9);
    }

    @AfterEach
    void wipe() {
        paris.keyring().close();
        oslo.keyring().close();
    }

    private RestorePlan plan(RestoreRequest request) {
        return Running.plan(request, Sources.of(oslo, "oslo", oslo.store()), Sources.of(paris, "paris", paris.store()));
    }

    @Test
    void latest_followsTheNewTimeline_thoughTheOldOneReachesFurther() {
        RestorePlan plan = plan(RestoreRequest.latest(scratch.resolve("data")));

        assertThat(plan.source().name()).isEqualTo("paris");
        assertThat(plan.through()).contains("000000020000000000000006");
    }

    @Test
    void repositoryThatOnlyLags_isStillChosenIfItReachesFurthest() {
        oslo.history(2, "1\t0/5000100\tno recovery target specified\n").wal(2, 5, 7);

        RestorePlan plan = plan(RestoreRequest.latest(scratch.resolve("data")));

        assertThat(plan.source().name()).isEqualTo("oslo");
        assertThat(plan.through()).contains("000000020000000000000007");
    }

    @Test
    void positionThatTwoTimelinesHave_isNotDecidedByTheRepositoryThatKnowsOne() {
        paris.wal(1, 5, 6);

        assertThatThrownBy(() -> plan(RestoreRequest.latest(scratch.resolve("data"))
                        .withTarget(new RecoveryTarget.Position(Lsn.parse("0/6000010")))))
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("several timelines: 1, 2");
    }

    @Test
    void optionalRepository_isNotTakenForComplete_whileTheRequiredOneIsAway() {
        Planner.Offer away = new Planner.Offer("paris", Mono.error(new StoreUnavailable("no route", null)));
        Planner.Offer optional =
                new Planner.Offer("oslo", Requirement.OPTIONAL, Mono.just(Sources.of(oslo, "oslo", oslo.store())));
        RestoreRequest latest = RestoreRequest.latest(scratch.resolve("data"));

        assertThatThrownBy(() -> Running.restore().planner().plan(latest, List.of(away, optional), new SystemChoice()))
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("may not have the last commits")
                .hasMessageContaining("no route");
        assertThat(Running.restore().planner().plan(latest, List.of(optional), new SystemChoice()))
                .as("as with --repository oslo")
                .isNotNull();
        assertThat(Running.restore()
                        .planner()
                        .plan(
                                latest.withTarget(new RecoveryTarget.Immediate()),
                                List.of(away, optional),
                                new SystemChoice()))
                .isNotNull();
    }
}
