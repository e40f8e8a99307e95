package io.tidemark.pipeline.check.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.check.Probing;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.check.store.Checked;
import io.tidemark.pipeline.check.store.CheckedRepository;
import io.tidemark.pipeline.maintenance.init.RepositoryFixture;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.postgres.wal.log.LogInspector;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.log.LogFactsField;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class RecoveryHealthTest {
    private final RepositoryFixture fixture = new RepositoryFixture();

    /** The backup of the fixture ended at 2 o'clock on 27 November. */
    private Instant now = Instant.parse("2026-11-27T08:00:00Z");

    private ClusterSettings cluster = new ClusterSettings("prod", null, null, null, null);

    private List<Finding> findings(CheckedRepository... repositories) {
        return Probing.health("restore", cluster, now, repositories);
    }

    private Finding only() {
        List<Finding> findings = findings(Checked.of(fixture));
        assertThat(findings).hasSize(1);
        return findings.get(0);
    }

    @Test
    void walWithoutAGap_isOkAndSaysFromWhenToWhen() {
        fixture.segments(2, 4);
        fixture.backup();

        assertThat(only()).satisfies(finding -> {
            assertThat(finding.verdict()).isEqualTo(Verdict.OK);
            assertThat(finding.text()).contains("any moment from 2026-11-27T02:00:00Z to ");
        });
    }

    @Test
    void backupOlderThanADayAndAHalf_isAWarningThatNamesTheSetting() {
        fixture.segments(2, 4);
        fixture.backup();
        now = Instant.parse("2026-11-28T15:00:00Z");

        assertThat(only()).satisfies(finding -> {
            assertThat(finding.verdict()).isEqualTo(Verdict.WARN);
            assertThat(finding.text()).endsWith("; the last backup ended 37 h ago, and should be at most 36 h old");
            assertThat(finding.hint()).contains("cluster.prod.backup.max-age");
        });
    }

    @Test
    void backupAgeThatIsConfigured_orThatTheScheduleAllows_isOk() {
        fixture.segments(2, 4);
        fixture.backup();
        now = Instant.parse("2026-12-01T15:00:00Z");
        cluster = configured("cluster.prod.backup.max-age=8d");
        assertThat(only().verdict()).isEqualTo(Verdict.OK);

        // Backups run on Fridays, so the next one is missing from Friday afternoon on.
        cluster = configured("cluster.prod.backup.schedule=30 1 * * fri");
        now = Instant.parse("2026-12-04T13:00:00Z");
        assertThat(only().verdict()).isEqualTo(Verdict.OK);
        now = Instant.parse("2026-12-04T14:00:00Z");
        assertThat(only().verdict()).isEqualTo(Verdict.WARN);
    }

    private static ClusterSettings configured(String set) {
        return ConfigurationReader.read(null, List.of(set), Map.of("TIDEMARK_CONFIG", ""), Path.of("/"))
                .configuration()
                .cluster(null);
    }

    @Test
    void emptyRepository_isAFailure_becauseWalAloneRestoresNothing() {
        assertThat(only()).satisfies(finding -> {
            assertThat(finding.verdict()).isEqualTo(Verdict.FAIL);
            assertThat(finding.hint()).contains("tidemark backup");
        });
    }

    @Test
    void twoSegmentsMissingBehindTheLastBackup_isAFailureThatNamesThem() {
        fixture.segments(2, 3);
        fixture.segments(6, 7);
        fixture.backup();

        assertThat(only()).satisfies(finding -> {
            assertThat(finding.kind()).isEqualTo(FailureKind.INTEGRITY);
            assertThat(finding.text())
                    .contains(
                            "no restore gets beyond 2026-11-27T02:00:00Z",
                            "2 segments, 000000010000000000000004 to 000000010000000000000005");
            assertThat(finding.hint()).contains("tidemark backup", "tidemark copy --to a", "tidemark archive-push");
        });
    }

    @Test
    void damagedRecordAfterTheLastBackup_isAFailureThatNamesItsSegment() {
        fixture.segments(2, 3);
        fixture.backup();
        LogFacts damaged = new LogInspector().facts(List.of(Lsn.parse("0/4000028")));
        fixture.put(
                ObjectNames.segment(RepositoryFixture.SYSTEM, RepositoryFixture.segment(4)),
                Facts.WAL,
                new byte[1],
                facts -> LogFactsField.into(facts, damaged));

        assertThat(only()).satisfies(finding -> {
            assertThat(finding.kind()).isEqualTo(FailureKind.INTEGRITY);
            assertThat(finding.text()).contains("WAL is corrupt", "000000010000000000000004");
        });
    }

    @Test
    void moreUnindexedSegmentsThanAreAsked_leaveTheVerdictOpen() {
        fixture.segments(2, 140);
        fixture.backup();

        List<Finding> findings = findings(Checked.of(fixture));
        assertThat(Finding.status(findings)).isEqualTo("UNKNOWN");
        assertThat(findings)
                .extracting(Finding::text)
                .anyMatch(text -> text.contains("lacks 11 older WAL segments"))
                .noneMatch(text -> text.contains("any moment"));
    }

    @Test
    void segmentMissingBeforeTheOldestBackup_stopsNoRestore() {
        fixture.segments(0, 0);
        fixture.segments(2, 4);
        fixture.backup();

        assertThat(only().verdict()).as("the backup begins in segment 2").isEqualTo(Verdict.OK);
    }

    @Test
    void segmentMissingBeforeTheLastBackup_isAWarningForOlderMoments() {
        fixture.segments(2, 3);
        fixture.segments(5, 9);
        fixture.backup();
        fixture.laterBackup();

        assertThat(findings(Checked.of(fixture)))
                .satisfiesExactly(now -> assertThat(now.verdict()).isEqualTo(Verdict.OK), before -> {
                    assertThat(before.verdict()).isEqualTo(Verdict.WARN);
                    assertThat(before.text()).contains("lacks 1 WAL segment, 000000010000000000000004");
                });
    }

    @Test
    void gapInAnOptionalRepository_isAWarningAsLongAsAnotherOneIsRequired() {
        fixture.segments(2, 5);
        fixture.backup();
        var behind = fixture.copy("/b/prod");
        behind.uproot(ObjectNames.segment(RepositoryFixture.SYSTEM, RepositoryFixture.segment(4))
                .value());
        CheckedRepository optional = Checked.of(fixture, "b", Requirement.OPTIONAL, behind);

        assertThat(findings(Checked.of(fixture), optional))
                .extracting(Finding::verdict)
                .containsExactly(Verdict.OK, Verdict.WARN);
        assertThat(findings(optional)).extracting(Finding::verdict).containsExactly(Verdict.FAIL);
    }
}
