package io.tidemark.pipeline.check.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.check.Probing;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.keys.FileIdentity;
import io.tidemark.pipeline.keys.KeysetAccess;
import io.tidemark.pipeline.keys.NoMemory;
import io.tidemark.pipeline.keys.RootExpectation;
import io.tidemark.pipeline.keys.TestKey;
import io.tidemark.pipeline.maintenance.init.RepositoryFixture;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.testing.Fault;
import io.tidemark.sinks.testing.FaultyStore;
import io.tidemark.sinks.testing.MemoryStore;
import java.util.List;
import org.junit.jupiter.api.Test;

final class KeysetProbeTest {
    private final RepositoryFixture fixture = new RepositoryFixture();

    private List<Finding> findings(String root, KeysetAccess access, CheckedRepository... repositories) {
        return Probing.findings(
                "keyset",
                new KeysetProbe(new ClusterSettings("prod", null, root, null, null), access, List.of(repositories)));
    }

    @Test
    void keysetThatOpens_isReportedWithAllItsRecipients() {
        List<Finding> findings = findings(fixture.root, fixture.access(), Checked.of(fixture));

        assertThat(findings).singleElement().satisfies(finding -> {
            assertThat(finding.verdict()).isEqualTo(Verdict.OK);
            assertThat(finding.text()).contains("generation 1", "key file", "box", "recovery");
        });
    }

    @Test
    void wrongKey_isAFailureOfKeys() {
        KeysetAccess wrong = new KeysetAccess(
                List.of(new FileIdentity(new TestKey("box", 2))),
                RootExpectation.exactly(fixture.root),
                NoMemory.ofGenerations(),
                EventLog.silent());

        assertThat(findings(fixture.root, wrong, Checked.of(fixture)))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.failure()).isInstanceOf(KeysFailed.class);
                    assertThat(finding.hint()).contains("tidemark keys status");
                });
    }

    @Test
    void otherRootThanConfigured_isAFailureOfIntegrity() {
        String other = "0".repeat(32);

        assertThat(findings(other, fixture.access(RootExpectation.exactly(other)), Checked.of(fixture)))
                .singleElement()
                .satisfies(finding -> assertThat(finding.failure()).isInstanceOf(IntegrityFailed.class));
    }

    @Test
    void rootNotConfigured_isAWarningWithTheLine() {
        List<Finding> findings = findings(null, fixture.access(RootExpectation.notConfigured()), Checked.of(fixture));

        assertThat(findings)
                .filteredOn(finding -> finding.verdict() == Verdict.WARN)
                .singleElement()
                .satisfies(finding -> assertThat(finding.hint()).contains("cluster.prod.root: " + fixture.root));
    }

    @Test
    void noRecoveryKey_isAWarning() {
        RepositoryFixture daily = new RepositoryFixture(RepositoryFixture.Recipients.DAILY_KEY_ONLY);

        assertThat(findings(daily.root, daily.access(), Checked.of(daily)))
                .filteredOn(finding -> finding.verdict() == Verdict.WARN)
                .singleElement()
                .satisfies(finding -> assertThat(finding.hint()).contains("recovery-key", "rotate"));
    }

    @Test
    void forgedGeneration_isAFailureOfIntegrityAndSaysThatArchivingGoesOn() {
        fixture.store.plant("keys/00000002.json", new byte[20]);

        assertThat(findings(fixture.root, fixture.access(), Checked.of(fixture)))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.kind()).isEqualTo(FailureKind.INTEGRITY);
                    assertThat(finding.text()).contains("generation 2");
                    assertThat(finding.hint()).contains("Archiving continues under generation 1");
                });
    }

    @Test
    void unreachableRepository_doesNotPreventTheCheckOfTheOther() {
        CheckedRepository down = Checked.of(
                fixture,
                "b",
                Requirement.REQUIRED,
                FaultyStore.of(fixture.copy("/b/prod"), Fault.any().fails(new StoreUnavailable("timed out", null))));

        List<Finding> findings = findings(fixture.root, fixture.access(), Checked.of(fixture), down);

        assertThat(findings).extracting(Finding::verdict).containsExactly(Verdict.OK, Verdict.FAIL);
        assertThat(findings.get(1).failure()).isInstanceOf(StoreUnavailable.class);
    }

    @Test
    void repositoriesOfTwoClusters_isAFailureOfIntegrity() {
        MemoryStore other = new RepositoryFixture().store;

        List<Finding> findings = findings(
                null,
                fixture.access(RootExpectation.anything()),
                Checked.of(fixture),
                Checked.of(fixture, "b", Requirement.REQUIRED, other));

        assertThat(findings).anySatisfy(finding -> {
            assertThat(finding.kind()).isEqualTo(FailureKind.INTEGRITY);
            assertThat(finding.text()).contains("different clusters");
        });
    }
}
