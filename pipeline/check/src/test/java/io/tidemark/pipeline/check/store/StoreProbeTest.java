package io.tidemark.pipeline.check.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.check.Probing;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Mode;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.maintenance.init.RepositoryFixture;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoreFull;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.testing.Fault;
import io.tidemark.sinks.testing.FaultyStore;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import reactor.core.scheduler.Schedulers;

final class StoreProbeTest {
    private final RepositoryFixture fixture = new RepositoryFixture();

    private List<Finding> findings(ObjectStore through, Mode mode, Clock clock) {
        return findings(Checked.of(fixture, "a", Requirement.REQUIRED, through), mode, clock);
    }

    private static List<Finding> findings(CheckedRepository checked, Mode mode, Clock clock) {
        return Probing.findings(
                "store",
                new StoreProbe(checked, mode, "test", clock, RepositoryFixture.RANDOM, Schedulers.immediate()));
    }

    private List<Finding> findings(ObjectStore through) {
        return findings(through, Mode.TRY, RepositoryFixture.CLOCK);
    }

    @Test
    void aGoodStore_isOkAndNothingIsLeft() {
        List<String> before = fixture.store.names();

        List<Finding> findings = findings(fixture.store);

        assertThat(findings).extracting(Finding::verdict).containsExactly(Verdict.OK, Verdict.OK);
        assertThat(findings.get(0).text()).contains("put, conditional put, get, list and delete in /a/prod");
        assertThat(findings.get(1).probe()).isEqualTo("clock");
        assertThat(fixture.store.names()).isEqualTo(before);
    }

    @Test
    void dryRun_writesNothingAndSaysWhatItWould() {
        ObjectStore untouchable =
                FaultyStore.of(fixture.store, Fault.put().fails(new AccessRefused("a put in a dry run", null)));

        List<Finding> findings = findings(untouchable, Mode.DRY_RUN, RepositoryFixture.CLOCK);

        assertThat(findings).singleElement().satisfies(finding -> {
            assertThat(finding.verdict()).isEqualTo(Verdict.SKIPPED);
            assertThat(finding.text()).contains("would put");
        });
    }

    @Test
    void aStoreThatOverwrites_cannotBeARepository() {
        List<Finding> findings = findings(new OverwritingStore(fixture, OverwritingStore.Which.ALL));

        assertThat(findings).singleElement().satisfies(finding -> {
            assertThat(finding.verdict()).isEqualTo(Verdict.FAIL);
            assertThat(finding.kind()).isEqualTo(FailureKind.STORE);
            assertThat(finding.text()).contains("overwrites");
        });
        assertThat(fixture.store.names()).noneMatch(name -> name.startsWith("index/check/"));
    }

    @Test
    void aBucketThatOverwrites_getsTheSettingAsAHint() {
        CheckedRepository local = Checked.of(
                fixture, "a", Requirement.REQUIRED, new OverwritingStore(fixture, OverwritingStore.Which.ALL));
        RepositoryPlace bucket = ConfigurationReader.read(
                        null, List.of("repository.a.s3.bucket=b"), Map.of(), Path.of("/"))
                .configuration()
                .repositories(List.of())
                .get(0)
                .place();

        assertThat(findings(
                        CheckedRepository.of("a", Requirement.REQUIRED, bucket, local.root(), local.opening()),
                        Mode.TRY,
                        RepositoryFixture.CLOCK))
                .singleElement()
                .satisfies(finding -> assertThat(finding.hint())
                        .contains("`tidemark config set repository.a.s3.conditional-writes=optional`"));
    }

    @Test
    void aStoreThatOverwritesLongObjectsOnly_cannotBeARepository() {
        List<Finding> findings = findings(new OverwritingStore(fixture, OverwritingStore.Which.LONG));

        assertThat(findings).singleElement().satisfies(finding -> {
            assertThat(finding.verdict()).isEqualTo(Verdict.FAIL);
            assertThat(finding.kind()).isEqualTo(FailureKind.STORE);
            assertThat(finding.text()).contains("overwrites objects that are uploaded in parts");
        });
        assertThat(fixture.store.names()).noneMatch(name -> name.startsWith("index/check/"));
    }

    @Test
    void fullStore_isReportedWithTheStoresMessage() {
        ObjectStore full =
                FaultyStore.of(fixture.store, Fault.put().fails(new StoreFull("no space left\nHINT: make room", null)));

        List<Finding> findings = findings(full);

        assertThat(findings).singleElement().satisfies(finding -> {
            assertThat(finding.verdict()).isEqualTo(Verdict.FAIL);
            assertThat(finding.failure()).isInstanceOf(StoreFull.class);
            assertThat(finding.text()).isEqualTo("no space left");
            assertThat(finding.hint()).isEqualTo("make room");
        });
    }

    @Test
    void refusedDelete_isOnlyAWarning_becauseArchivingNeedsNone() {
        ObjectStore keeping =
                FaultyStore.of(fixture.store, Fault.delete().fails(new AccessRefused("delete is denied", null)));

        List<Finding> findings = findings(keeping);

        assertThat(findings.get(0).verdict()).isEqualTo(Verdict.WARN);
        assertThat(findings.get(0).text()).contains("delete does not");
    }

    @Test
    void repositoryThatDoesNotOpen_isSkipped() {
        ObjectStore down = FaultyStore.of(fixture.store, Fault.any().fails(new StoreUnavailable("timed out", null)));

        assertThat(findings(down)).singleElement().returns(Verdict.SKIPPED, Finding::verdict);
    }

    @Test
    void optionalRepository_isAWarningAtWorst() {
        ObjectStore full = FaultyStore.of(fixture.store, Fault.put().fails(new StoreFull("no space left", null)));

        List<Finding> findings =
                findings(Checked.of(fixture, "b", Requirement.OPTIONAL, full), Mode.TRY, RepositoryFixture.CLOCK);

        assertThat(findings).singleElement().returns(Verdict.WARN, Finding::verdict);
    }

    @Test
    void aStoreWithAnotherClock_isAWarning() {
        Clock later = Clock.fixed(Instant.EPOCH.plus(Duration.ofMinutes(5)), ZoneOffset.UTC);

        List<Finding> findings = findings(fixture.store, Mode.TRY, later);

        assertThat(findings.get(1)).satisfies(finding -> {
            assertThat(finding.verdict()).isEqualTo(Verdict.WARN);
            assertThat(finding.text()).contains("behind");
            assertThat(finding.hint()).contains("chronyc");
        });
    }

    @Test
    void objectsOfAKilledCheck_areDeletedAfterADay() {
        fixture.store.plant("index/check/0123456789abcdef", new byte[10]);
        Clock nextDay = Clock.fixed(Instant.EPOCH.plus(Duration.ofHours(25)), ZoneOffset.UTC);

        findings(fixture.store, Mode.TRY, nextDay);

        assertThat(fixture.store.names()).noneMatch(name -> name.startsWith("index/check/"));
    }
}
