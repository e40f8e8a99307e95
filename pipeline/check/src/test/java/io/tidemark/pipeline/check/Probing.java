package io.tidemark.pipeline.check;

import static io.tidemark.pipeline.base.control.Await.awaitList;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.check.health.RecoveryTime;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.store.CheckedRepository;
import io.tidemark.pipeline.maintenance.init.RepositoryFixture;
import io.tidemark.pipeline.repository.catalog.production.LocalSystem;
import io.tidemark.pipeline.runtime.cluster.FirstBackup;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Runs one probe as a check does, and returns its findings. */
public final class Probing {
    private Probing() {}

    public static List<Finding> findings(String name, Probe probe) {
        CheckRun run = new CheckRun(Mono.empty(), Duration.ofMinutes(2), Schedulers.parallel());
        run.add(name, probe);
        return awaitList(run.findings());
    }

    public static Finding only(String name, Probe probe) {
        List<Finding> all = findings(name, probe);
        assertThat(all).hasSize(1);
        return all.get(0);
    }

    /** Returns what check says about the content of repositories, in the lines of one name. */
    public static List<Finding> health(
            String line, ClusterSettings cluster, Instant now, CheckedRepository... repositories) {
        return findings(
                        "restore",
                        new HealthProbe(
                                cluster,
                                Mono.just(LocalSystem.running(RepositoryFixture.SYSTEM, 17)),
                                Mono.empty(),
                                List.of(repositories),
                                any -> Mono.empty(),
                                Mono.never(),
                                Clock.fixed(now, ZoneOffset.UTC),
                                FirstBackup.State.DUE,
                                RecoveryTime.Way.ORDINARY))
                .stream()
                .filter(finding -> finding.probe().equals(line))
                .toList();
    }

    public static List<Finding> health(String line, CheckedRepository... repositories) {
        return health(line, new ClusterSettings("prod", null, null, null, null), Instant.EPOCH, repositories);
    }
}
