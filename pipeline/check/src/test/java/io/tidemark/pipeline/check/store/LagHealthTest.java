package io.tidemark.pipeline.check.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.check.Probing;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.maintenance.init.RepositoryFixture;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.testing.Fault;
import io.tidemark.sinks.testing.FaultyStore;
import io.tidemark.sinks.testing.MemoryStore;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LagHealthTest {
    private final RepositoryFixture fixture = new RepositoryFixture();

    private List<Finding> findings(CheckedRepository other) {
        return Probing.health("lag", Checked.of(fixture), other);
    }

    private CheckedRepository other(MemoryStore store) {
        return Checked.of(fixture, "b", Requirement.OPTIONAL, store);
    }

    @Test
    void equalRepositories_areOk() {
        fixture.segments(1, 2);

        assertThat(findings(other(fixture.copy("/b/prod")))).singleElement().returns(Verdict.OK, Finding::verdict);
    }

    @Test
    void repositoryBehind_isNamedWithBothEndsAndTheMissingBackup() {
        fixture.segments(1, 2);
        MemoryStore behind = fixture.copy("/b/prod");
        fixture.segments(3, 5);
        fixture.backup();

        List<Finding> findings = findings(other(behind));

        assertThat(findings).extracting(Finding::verdict).containsExactly(Verdict.WARN, Verdict.WARN);
        assertThat(findings.get(0).text()).contains("\"b\"", "000000010000000000000002", "(3 segments behind)");
        assertThat(findings.get(1).text()).contains("lacks backup " + RepositoryFixture.LABEL);
    }

    @Test
    void oneSegmentBehind_mayBeOnItsWay() {
        fixture.segments(1, 2);
        MemoryStore behind = fixture.copy("/b/prod");
        fixture.segments(3, 3);

        assertThat(findings(other(behind))).singleElement().returns(Verdict.OK, Finding::verdict);
    }

    /**
     * A cluster with segments of 16 MiB has no segment of this name. But anybody who may write to the bucket can put an object
     * with it.
     */
    @Test
    void nameThatNoSegmentOfTheClusterCanHave_isIgnored() {
        fixture.segments(1, 2);
        MemoryStore other = fixture.copy("/b/prod");
        fixture.segments(0x100, 0x100);

        assertThat(findings(other(other)))
                .singleElement()
                .extracting(Finding::text)
                .asString()
                .endsWith("another repository up to 000000010000000000000100");
    }

    @Test
    void repositoryDown_leavesNothingToCompare() {
        CheckedRepository down = Checked.of(
                fixture,
                "b",
                Requirement.REQUIRED,
                FaultyStore.of(fixture.store, Fault.any().fails(new StoreUnavailable("timed out", null))));

        assertThat(findings(down)).singleElement().returns(Verdict.SKIPPED, Finding::verdict);
    }
}
