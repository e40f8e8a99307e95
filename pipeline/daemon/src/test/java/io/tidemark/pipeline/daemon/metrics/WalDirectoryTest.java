package io.tidemark.pipeline.daemon.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.postgres.WalProtection;
import io.tidemark.pipeline.postgres.pgwal.ArchiverProcess;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import io.tidemark.pipeline.postgres.pgwal.WalDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If archiving has stopped, the first question is how long the disk of pg_wal will last. */
final class WalDirectoryTest {
    @TempDir
    private Path data;

    private Path status;

    @BeforeEach
    void makeDirectories() throws IOException {
        status = Files.createDirectories(data.resolve("pg_wal/archive_status"));
    }

    private void segment(String name, String state, Duration age) throws IOException {
        Path wal = data.resolve("pg_wal").resolve(name);
        try (var file = new java.io.RandomAccessFile(wal.toString(), "rw")) {
            file.setLength(1 << 20);
        }
        Path mark = Files.createFile(status.resolve(name + state));
        Files.setLastModifiedTime(mark, FileTime.from(Standings.NOW.minus(age)));
    }

    @Test
    void filesThatWait_areCountedWithTheAgeOfTheOldest() throws IOException {
        segment("000000010000000000000005", ".done", Duration.ofMinutes(9));
        segment("000000010000000000000006", ".ready", Duration.ofMinutes(7));
        segment("000000010000000000000007", ".ready", Duration.ofMinutes(3));
        Files.createFile(status.resolve("notes.ready"));

        WalDirectory found = WalDirectory.read(data);

        assertThat(found.waiting().files()).isEqualTo(2);
        assertThat(found.waiting().bytes()).isEqualTo(2 << 20);
        assertThat(found.waiting().oldest()).isEqualTo(Standings.NOW.minus(Duration.ofMinutes(7)));
        assertThat(found.freeBytes()).isPositive().isLessThanOrEqualTo(found.sizeBytes());
    }

    @Test
    void positionOfTheServer_isTheEndOfItsLastWholeSegment_alsoAfterAPromotion() throws IOException {
        segment("000000010000000000000007", ".done", Duration.ofMinutes(9));
        segment("000000020000000000000007", ".done", Duration.ofMinutes(7));
        segment("000000020000000000000008", ".ready", Duration.ofMinutes(3));

        assertThat(WalDirectory.read(data).written()).isEqualTo(Lsn.parse("0/900000"));
    }

    @Test
    void serverWithoutAFinishedSegment_hasNoPosition() throws IOException {
        assertThat(WalDirectory.read(data).written()).isNull();
        assertThat(WalDirectory.read(data).waiting().oldest()).isNull();
    }

    @Test
    void speedOfWriting_showsHowLongTheDiskLasts() {
        WalFigures figures = new WalFigures();
        for (int second = 0; second <= 60; second += 5) {
            figures.add(
                    Standings.NOW.plusSeconds(second),
                    new WalDirectory(
                            WaitingWal.NONE,
                            6000 << 10,
                            1 << 30,
                            new Lsn((16L + second) << 10),
                            ArchiverProcess.UNKNOWN,
                            Map.of(),
                            null,
                            null,
                            WalProtection.UNKNOWN,
                            null));
        }
        WalDirectory last = new WalDirectory(
                WaitingWal.NONE,
                6000 << 10,
                1 << 30,
                null,
                ArchiverProcess.UNKNOWN,
                Map.of(),
                null,
                null,
                WalProtection.UNKNOWN,
                null);

        Standing.Wal wal = figures.standing(new Survey.Answer<>(last, Standings.NOW, null), null);

        assertThat(wal.writtenBytes()).isEqualTo(60 << 10);
        assertThat(wal.lasts()).contains(Duration.ofSeconds(6000));
    }
}
