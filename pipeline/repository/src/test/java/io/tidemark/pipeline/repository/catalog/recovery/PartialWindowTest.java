package io.tidemark.pipeline.repository.catalog.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.log.LogFactsField;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.production.RepeatedLook;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.TestBackup;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.repository.catalog.testing.Wal;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import io.tidemark.sinks.ObjectName;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The recovery window of a repository whose last commits are in a {@code .partial} file. The file has one more commit after the branch point. */
final class PartialWindowTest {
    private static final Instant BACKED_UP = Instant.parse("2026-11-27T02:00:00Z");
    private static final Instant KEPT = Instant.parse("2026-11-28T09:00:00Z");
    private static final Instant PROMOTED = Instant.parse("2026-11-28T09:30:00Z");

    private final TestRepository repository = new TestRepository();
    private WalSegmentName last;
    private MadeWal wal;
    private Lsn branch;

    @BeforeEach
    void backUp() {
        backup("20261127T020000Z-0a1b2c", 1, new Lsn(0x3000028), BACKED_UP);
    }

    private void backup(String label, int timeline, Lsn redo, Instant time) {
        TestBackup.ofDirectory(Backups.header(
                        label,
                        timeline,
                        redo.toString(),
                        redo.plus(264).toString(),
                        time.toString(),
                        BackupOrigin.PRIMARY,
                        "START WAL LOCATION: x\n",
                        null))
                .store(repository);
    }

    private void archive(int timeline, long number) {
        repository.walWith(
                Wal.segment(timeline, number),
                facts -> LogFactsField.into(facts, LogFacts.NONE).with("segmentSize", Wal.SIZE.bytes()));
    }

    /** Archives all segments before this one, and writes the commits of this one. */
    private void writeUpTo(long number) {
        for (long before = 3; before < number; before++) {
            archive(1, before);
        }
        last = Wal.segment(1, number);
        wal = MadeWal.from(last.start(Wal.SIZE), Wal.SIZE.bytes());
        wal.commit(700, KEPT);
        branch = wal.commit(701, KEPT.plusSeconds(1));
    }

    private void archiveHistory() {
        repository.history(2, PROMOTED, "1\t" + branch + "\tno recovery target specified\n");
    }

    private ObjectName archivePartial() {
        byte[] file = wal.wholeSegments();
        ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN).putLong(24, Backups.SYSTEM.value());
        ObjectName name = ObjectNames.partial(Backups.SYSTEM, last, "0123456789abcdef");
        repository.put(name, file, facts -> facts.with("partial", 1), PROMOTED);
        return name;
    }

    private RecoveryWindow window() {
        return new WalView(new Inventory(repository.objects(), Backups.SYSTEM)).window();
    }

    /** Of a repository with more than a thousand objects, the daemon lists only the end of the WAL. */
    @Test
    void daemon_seesAFileThatArrivesAfterItsHistoryFile() {
        writeUpTo(1010);
        archiveHistory();
        RepeatedLook look = new RepeatedLook();
        assertThat(look.at(repository.opened(), null, PROMOTED).window().until())
                .isEqualTo(BACKED_UP);
        assertThat(look.at(repository.opened(), null, PROMOTED.plusSeconds(30))
                        .window()
                        .until())
                .isEqualTo(BACKED_UP);

        archivePartial();

        assertThat(look.at(repository.opened(), null, PROMOTED.plusSeconds(60))
                        .window()
                        .until())
                .isEqualTo(KEPT);
    }

    @Test
    void damagedFile_isAGap_onlyUntilTheNewTimelineHasItsSegment() {
        writeUpTo(6);
        archiveHistory();
        repository.store().plant(archivePartial().value(), new byte[500]);
        assertThat(window().missing()).containsExactly(Wal.segment(2, 6));

        archive(2, 6);

        assertThat(window().missing()).isEmpty();
    }

    @Test
    void backupOfTheNewTimeline_doesNotGetItsLostSegmentFromTheFile() {
        writeUpTo(6);
        archiveHistory();
        archivePartial();
        assertThat(window().until()).isEqualTo(KEPT);

        backup("20261128T100000Z-0a1b2c", 2, branch.plus(4096), PROMOTED.plusSeconds(1800));

        assertThat(window().backups()).isOne();
        assertThat(window().until()).isEqualTo(KEPT);
    }
}
