package io.tidemark.pipeline.repository.catalog.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.log.ChangedFiles;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.log.IndexKeeper;
import io.tidemark.pipeline.repository.catalog.log.LogFactsField;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.production.RepeatedLook;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.TestBackup;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.repository.catalog.testing.Wal;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** The period to which a repository can restore a cluster, as monitoring shows it. */
final class RecoveryWindowTest {
    private static final Instant FIRST = Instant.parse("2026-11-20T02:00:00Z");
    private static final Instant SECOND = Instant.parse("2026-11-27T02:00:00Z");
    private static final Instant LATER = Instant.parse("2026-11-28T09:30:00Z");

    private final TestRepository repository = new TestRepository();

    private static Header online(String label, String redo, String stop, Instant time) {
        return Backups.header(
                label, 1, redo, stop, time.toString(), BackupOrigin.PRIMARY, "START WAL LOCATION: x\n", null);
    }

    private void backups() {
        TestBackup.ofDirectory(online("20261120T020000Z-0a1b2c", "0/3000028", "0/3000130", FIRST))
                .store(repository);
        TestBackup.ofDirectory(online("20261127T020000Z-0a1b2c", "0/6000028", "0/6000130", SECOND))
                .store(repository);
    }

    private void archivedLater(int timeline, long number) {
        repository.put(
                ObjectNames.segment(Backups.SYSTEM, Wal.segment(timeline, number)),
                new byte[] {1, 2, 3},
                UnaryOperator.identity(),
                LATER);
    }

    private RecoveryWindow span() {
        return new WalView(new Inventory(repository.objects(), Backups.SYSTEM)).window();
    }

    @Test
    void walWithoutGaps_isRestorableFromTheFirstBackupToTheLastSegment() {
        backups();
        repository.wal(1, 3, 7);
        archivedLater(1, 8);

        RecoveryWindow span = span();

        assertThat(span.backups()).isEqualTo(2);
        assertThat(span.lastBackup()).isEqualTo(SECOND);
        assertThat(span.from()).isEqualTo(FIRST);
        assertThat(span.archived()).isEqualTo(LATER);
        assertThat(span.until()).as("the WAL has no commit").isEqualTo(SECOND);
        assertThat(span.gaps()).isZero();
        assertThat(span.newestWal()).isEqualTo(Wal.segment(1, 8));
    }

    @Test
    void gapBehindTheLastBackup_endsWhatIsRecoverableThere() {
        backups();
        repository.wal(1, 3, 7);
        archivedLater(1, 9);

        RecoveryWindow span = span();

        assertThat(span.archived()).isEqualTo(TestRepository.ARCHIVED);
        assertThat(span.until()).as("the WAL has no commit").isEqualTo(SECOND);
        assertThat(span.gaps()).isEqualTo(1);
        assertThat(span.newestWal()).isEqualTo(Wal.segment(1, 9));
    }

    @Test
    void gapBetweenTwoBackups_leavesTheTimeFromTheSecondOneOn() {
        backups();
        repository.wal(1, 3, 4).wal(1, 6, 7);

        assertThat(span().from()).isEqualTo(SECOND);
    }

    @Test
    void backupWithoutItsOwnWal_isNotCounted() {
        backups();
        repository.wal(1, 3, 5);

        RecoveryWindow span = span();

        assertThat(span.backups()).isEqualTo(1);
        assertThat(span.lastBackup()).isEqualTo(FIRST);
    }

    @Test
    void promotion_isFollowed() {
        backups();
        repository
                .wal(1, 3, 7)
                .history(2, "1\t0/7000100\tno recovery target specified\n")
                .wal(2, 7, 8);
        archivedLater(2, 9);

        RecoveryWindow span = span();

        assertThat(span.from()).isEqualTo(FIRST);
        assertThat(span.archived()).isEqualTo(LATER);
        assertThat(span.until()).as("the WAL has no commit").isEqualTo(SECOND);
    }

    @Test
    void damagedManifest_isLeftOut() {
        backups();
        repository.wal(1, 3, 7);
        BackupLabel damaged = new BackupLabel("20261128T020000Z-0a1b2c");
        repository.store().plant(ObjectNames.manifest(Backups.SYSTEM, damaged).value(), new byte[] {1, 2, 3});

        assertThat(span().lastBackup()).isEqualTo(SECOND);
    }

    @Test
    void walWithoutABackup_canRestoreNothing() {
        repository.wal(1, 3, 4);

        RecoveryWindow span = span();

        assertThat(span.lastBackup()).isNull();
        assertThat(span.until()).isNull();
        assertThat(span.newestWal()).isEqualTo(Wal.segment(1, 4));
    }

    @Test
    void emptyRepository_hasNoSpan() {
        assertThat(new RepeatedLook().at(repository.opened(), null, LATER).window())
                .isNull();
    }

    private void withDamagedRecord(long number) {
        WalSegmentName segment = Wal.segment(1, number);
        LogFacts found = new LogFacts(
                1,
                null,
                null,
                null,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(segment.start(Wal.SIZE).plus(4096)),
                Set.of(),
                ChangedFiles.NONE,
                null);
        repository.put(
                ObjectNames.segment(Backups.SYSTEM, segment),
                new byte[] {1, 2, 3},
                facts -> LogFactsField.into(facts, found),
                LATER);
    }

    private void index() {
        new IndexKeeper(new ArchivedLog(repository.objects(), Backups.SYSTEM, Wal.SIZE))
                .update(
                        new Inventory(repository.objects(), Backups.SYSTEM)
                                .normalSegments()
                                .spans(Wal.SIZE),
                        8);
    }

    @Test
    void damagedRecordAfterTheLastBackup_endsTheWindow_alsoInTheLastSegment() {
        backups();
        repository.wal(1, 3, 7);
        withDamagedRecord(8);
        assertThat(span().missing()).containsExactly(Wal.segment(1, 8));

        repository.wal(1, 9, 10);
        assertThat(span().missing()).containsExactly(Wal.segment(1, 8));
    }

    @Test
    void damagedRecordBetweenTwoBackups_leavesTheTimeFromTheSecondOneOn() {
        backups();
        repository.wal(1, 3, 4).wal(1, 6, 7);
        withDamagedRecord(5);

        assertThat(span().from()).isEqualTo(SECOND);
        assertThat(span().gaps()).isZero();
    }

    @Test
    void oldDamagedRecord_isFoundByTheIndex_whichAloneDoesNotEndTheWindow() {
        backups();
        repository.wal(1, 3, 7).wal(1, 9, 300);
        withDamagedRecord(8);
        index();
        assertThat(span().missing()).containsExactly(Wal.segment(1, 8));

        repository
                .store()
                .uproot(ObjectNames.segment(Backups.SYSTEM, Wal.segment(1, 8)).value());
        repository.wal(1, 8, 8);
        assertThat(span().missing()).isEmpty();
    }

    @Test
    void daemon_findsANewDamagedRecord_andDoesNotForgetIt() {
        backups();
        repository.wal(1, 3, 7);
        RepeatedLook look = new RepeatedLook();
        assertThat(look.at(repository.opened(), null, LATER).window().gaps()).isZero();

        withDamagedRecord(8);
        assertThat(look.at(repository.opened(), null, LATER.plusSeconds(30)).window())
                .isEqualTo(span());

        repository.wal(1, 9, 300);
        assertThat(look.at(repository.opened(), null, LATER.plusSeconds(86_400))
                        .window()
                        .missing())
                .containsExactly(Wal.segment(1, 8));
    }

    @Test
    void daemon_withoutAnIndex_asksMoreSegmentsWithEachLook_andThoseThatWereReplaced() {
        backups();
        repository.wal(1, 3, 7).wal(1, 9, 150);
        withDamagedRecord(8);
        RepeatedLook look = new RepeatedLook();

        assertThat(look.at(repository.opened(), null, LATER).isExamined()).isFalse();
        assertThat(look.at(repository.opened(), null, LATER.plusSeconds(30)).missing())
                .containsExactly(Wal.segment(1, 8));
        repository
                .store()
                .uproot(ObjectNames.segment(Backups.SYSTEM, Wal.segment(1, 20)).value());
        withDamagedRecord(20);
        assertThat(look.at(repository.opened(), null, LATER.plusSeconds(60)).missing())
                .containsExactly(Wal.segment(1, 8), Wal.segment(1, 20));
    }
}
