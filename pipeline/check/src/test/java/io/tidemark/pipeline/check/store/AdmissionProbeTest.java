package io.tidemark.pipeline.check.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.check.Probing;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.maintenance.init.RepositoryFixture;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.production.LocalSystem;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.testing.Fault;
import io.tidemark.sinks.testing.FaultyStore;
import java.util.List;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

final class AdmissionProbeTest {
    private final RepositoryFixture fixture = new RepositoryFixture();

    private static Finding only(Mono<SystemIdentifier> system, CheckedRepository repository) {
        return Probing.only(
                "system", new AdmissionProbe(system.map(one -> LocalSystem.running(one, 17)), List.of(repository)));
    }

    @Test
    void repositoryOfAnotherSystem_isRefusedAsArchivingWould() {
        fixture.segments(1, 1);
        SystemIdentifier other = SystemIdentifier.parse("6710995161739907408");

        assertThat(only(Mono.just(RepositoryFixture.SYSTEM), Checked.of(fixture))
                        .verdict())
                .isEqualTo(Verdict.OK);
        assertThat(only(Mono.just(other), Checked.of(fixture))).satisfies(finding -> {
            assertThat(finding.failure()).isInstanceOf(IntegrityFailed.class);
            assertThat(finding.hint()).contains("tidemark init --new-system");
        });
    }

    @Test
    void nothingKnownOrRepositoryDown_isSkipped() {
        CheckedRepository down = Checked.of(
                fixture,
                "a",
                Requirement.REQUIRED,
                FaultyStore.of(fixture.store, Fault.any().fails(new StoreUnavailable("timed out", null))));

        assertThat(only(Mono.empty(), Checked.of(fixture)).verdict()).isEqualTo(Verdict.SKIPPED);
        assertThat(only(Mono.just(RepositoryFixture.SYSTEM), down).verdict()).isEqualTo(Verdict.SKIPPED);
    }
}
