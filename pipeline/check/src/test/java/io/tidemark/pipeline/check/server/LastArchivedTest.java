package io.tidemark.pipeline.check.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.check.Probing;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Mode;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.check.store.Checked;
import io.tidemark.pipeline.maintenance.init.RepositoryFixture;
import io.tidemark.pipeline.postgres.ArchiverState;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** In which cases check does not switch a WAL segment, and what it reports then. */
final class LastArchivedTest {
    private static final Instant NOW = States.NOW;

    private final RepositoryFixture fixture = new RepositoryFixture();

    private static States archived(String file, Duration ago) {
        States states = States.healthy();
        states.archiver = new ArchiverState(4, file, NOW.minus(ago), 0, null, null, NOW);
        return states;
    }

    private List<Finding> in(String file) {
        LastArchived last = new LastArchived(
                WalFileName.parse(file).orElseThrow(), RepositoryFixture.SYSTEM, Duration.ofSeconds(40));
        return Probing.findings("round trip", report -> last.lookUp(report, Checked.of(fixture)));
    }

    @Test
    void recentlyArchivedSegment_makesASwitchUnnecessary() {
        fixture.segments(4, 4);

        assertThat(in("000000010000000000000004")).singleElement().satisfies(finding -> {
            assertThat(finding.verdict()).isEqualTo(Verdict.OK);
            assertThat(finding.text()).contains("archived 40 s ago", "no segment was switched");
        });
    }

    @Test
    void segmentThatArrivedInItsEncryptedForm_hasArrived() {
        fixture.put(
                ObjectNames.asFound(
                        RepositoryFixture.SYSTEM,
                        RepositoryFixture.segment(4),
                        new Node("db1-0a1b2c"),
                        "00112233aabbccdd"),
                Facts.WAL,
                new byte[] {1});

        assertThat(in("000000010000000000000004")).extracting(Finding::verdict).containsExactly(Verdict.OK);
    }

    @Test
    void segmentThatWasJustSwitchedAndArrivedEncrypted_isOk() {
        fixture.put(
                ObjectNames.asFound(
                        RepositoryFixture.SYSTEM,
                        RepositoryFixture.segment(5),
                        new Node("db1-0a1b2c"),
                        "00112233aabbccdd"),
                Facts.WAL,
                new byte[] {1});
        RestorePoint point = new RestorePoint("tidemark-check-1", RepositoryFixture.segment(5), WalSegmentSize.DEFAULT);

        List<Finding> findings = Probing.findings(
                "round trip",
                report -> Checked.of(fixture)
                        .examine(
                                report,
                                (weighing, opened) ->
                                        RoundTripProbe.readBack(weighing, opened, RepositoryFixture.SYSTEM, point)));

        assertThat(findings).singleElement().satisfies(finding -> {
            assertThat(finding.verdict()).isEqualTo(Verdict.OK);
            assertThat(finding.text()).contains("still encrypted by pg_tde");
        });
    }

    @Test
    void archivedFileThatNoRepositoryHas_isAFailure() {
        fixture.segments(3, 3);

        assertThat(in("000000010000000000000004")).singleElement().satisfies(finding -> {
            assertThat(finding.verdict()).isEqualTo(Verdict.FAIL);
            assertThat(finding.text()).contains("000000010000000000000004 is not in repository \"a\"");
            assertThat(finding.hint()).contains("archive_command");
        });
    }

    @Test
    void fileFromBeforeTheLastChangeOfSettings_orLongAgo_isNotEnough() {
        String file = "000000010000000000000004.00000028.backup";
        Instant changed = NOW.minus(Duration.ofMinutes(10));

        assertThat(LastArchived.of(archived(file, Duration.ofMinutes(9)).state(), changed))
                .hasValueSatisfying(last -> {
                    assertThat(last.file()).hasToString(file);
                    assertThat(last.system()).isEqualTo(new SystemIdentifier(States.SYSTEM));
                });
        assertThat(LastArchived.of(archived(file, Duration.ofMinutes(11)).state(), changed))
                .isEmpty();
        assertThat(LastArchived.of(archived(file, Duration.ofHours(2)).state(), Instant.EPOCH))
                .isEmpty();
    }

    @Test
    void failingOrSlowArchiver_getsNoFurtherSegment() {
        States failing = States.healthy();
        failing.archiver = new ArchiverState(0, null, null, 3, "000000010000000000000004", NOW, NOW);

        assertThat(RoundTripProbe.reasonAgainst(failing.state(), Mode.TRY)).hasValueSatisfying(reason -> {
            assertThat(reason.verdict()).isEqualTo(Verdict.SKIPPED);
            assertThat(reason.text()).contains("no segment was switched", "archiving fails");
        });
        assertThat(RoundTripProbe.waits(
                        Optional.of(new WaitingWal(33, 33 << 20, NOW.minusSeconds(90))),
                        States.healthy().state()))
                .hasValueSatisfying(
                        reason -> assertThat(reason.text()).contains("no segment was switched: 33 files wait"));
        assertThat(RoundTripProbe.waits(
                        Optional.of(WaitingWal.NONE), States.healthy().state()))
                .isEmpty();
    }
}
