package io.tidemark.pipeline.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which process has the lock is seen by two processes only: see {@code EveryNightTest}. */
final class BackupLockTest {
    private static final Instant NOW = Instant.parse("2026-12-24T02:30:00Z");

    @TempDir
    Path directory;

    @Test
    void id_staysTheSame_soThatWhatWasKilledIsKnown() throws IOException {
        String first;
        try (BackupLock lock = BackupLock.take(directory.resolve("state"), "c", NOW, () -> "0123456789abcdef")) {
            first = lock.id();
        }
        try (BackupLock lock = BackupLock.take(directory.resolve("state"), "c", NOW, () -> "fedcba9876543210")) {
            assertThat(lock.id()).isEqualTo(first);
        }
        assertThat(Files.readString(directory.resolve("state/backup-c.lock")))
                .contains("process " + ProcessHandle.current().pid() + ", since 2026-12-24T02:30:00Z");
    }

    @Test
    void whereNothingCanBeWritten_aBackupGoesOnWithoutTheLock() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));

        try (BackupLock lock = BackupLock.take(file.resolve("state"), "c", NOW, () -> "0123456789abcdef")) {
            assertThat(lock.id()).isEqualTo("0123456789abcdef");
        }
    }
}
