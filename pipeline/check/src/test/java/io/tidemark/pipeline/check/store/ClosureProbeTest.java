package io.tidemark.pipeline.check.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.check.Probing;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.maintenance.init.RepositoryFixture;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClosureProbeTest {
    private final RepositoryFixture fixture = new RepositoryFixture();

    private List<Finding> findings() {
        List<Finding> all = new ArrayList<>(Probing.findings("closure", new ClosureProbe(Checked.of(fixture))));
        all.addAll(Probing.health("closure", Checked.of(fixture)));
        return all.stream().anyMatch(Finding::needsAPerson)
                ? all.stream().filter(Finding::needsAPerson).toList()
                : all;
    }

    private Finding only() {
        List<Finding> findings = findings();
        assertThat(findings).hasSize(1);
        return findings.get(0);
    }

    @Test
    void everythingThere_isOkAndSaysHowFarTheWalGoes() {
        fixture.segments(1, 4);
        fixture.backup();

        assertThat(only()).satisfies(finding -> {
            assertThat(finding.verdict()).isEqualTo(Verdict.OK);
            assertThat(finding.text()).contains("1 backup", "000000010000000000000004");
        });
    }

    @Test
    void packGone_namesIt() {
        fixture.segments(2, 3);
        fixture.backup();
        fixture.store.uproot(ObjectNames.pack(RepositoryFixture.SYSTEM, RepositoryFixture.LABEL, 1)
                .value());

        assertThat(only()).satisfies(finding -> {
            assertThat(finding.kind()).isEqualTo(FailureKind.INTEGRITY);
            assertThat(finding.text()).contains("/pack/01/00000001");
            assertThat(finding.hint()).contains("tidemark backup");
        });
    }

    @Test
    void packOfAnotherLength_namesBoth() {
        fixture.segments(2, 3);
        fixture.backup();
        String pack = ObjectNames.pack(RepositoryFixture.SYSTEM, RepositoryFixture.LABEL, 1)
                .value();
        fixture.store.plant(pack, new byte[7]);

        assertThat(only().text()).contains("7 bytes, not ");
    }

    @Test
    void walOfTheBackupGone_namesTheSegment() {
        fixture.segments(1, 2);
        fixture.backup();

        assertThat(only()).satisfies(finding -> {
            assertThat(finding.kind()).isEqualTo(FailureKind.INTEGRITY);
            assertThat(finding.text())
                    .contains("WAL segment 000000010000000000000003")
                    .doesNotContain("000000000002");
        });
    }

    @Test
    void walStoredBesideAForeignObject_countsAsPresent() {
        fixture.segments(2, 2);
        fixture.backup();
        fixture.store.plant(
                ObjectNames.segment(RepositoryFixture.SYSTEM, RepositoryFixture.segment(3)) + ".again.3364ee031880bac0",
                new byte[1]);

        assertThat(only()).satisfies(finding -> {
            assertThat(finding.verdict()).isEqualTo(Verdict.WARN);
            assertThat(finding.text()).contains(".again.");
        });
    }

    @Test
    void stoppedDirectoryWithoutArchivedWal_needsNone() {
        fixture.backup();
        fixture.store.uproot(ObjectNames.manifest(RepositoryFixture.SYSTEM, RepositoryFixture.LABEL)
                .value());
        fixture.manifest(
                BackupOrigin.STOPPED,
                fixture.store.content(ObjectNames.pack(RepositoryFixture.SYSTEM, RepositoryFixture.LABEL, 1)
                                .value())
                        .length);

        assertThat(only().verdict()).isEqualTo(Verdict.OK);
    }

    @Test
    void manifestThatDoesNotOpen_isAnIntegrityFailure() {
        fixture.store.plant(
                ObjectNames.manifest(RepositoryFixture.SYSTEM, RepositoryFixture.LABEL)
                        .value(),
                new byte[100]);

        assertThat(only()).satisfies(finding -> {
            assertThat(finding.kind()).isEqualTo(FailureKind.INTEGRITY);
            assertThat(finding.text()).contains("cannot be decrypted");
        });
    }

    @Test
    void timelineWithoutAHistoryFile_isNamedWithTheCommandThatStoresIt() {
        fixture.segments(1, 1);
        fixture.store.plant(
                RepositoryFixture.SYSTEM + "/wal/00000002/0000000200000000/000000020000000000000005", new byte[1]);

        assertThat(findings())
                .filteredOn(finding -> finding.verdict() == Verdict.FAIL)
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.text()).contains("timeline 2 has WAL and no history file");
                    assertThat(finding.hint()).contains("archive-push pg_wal/00000002.history");
                });
    }
}
