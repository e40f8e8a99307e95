package io.tidemark.pipeline.daemon.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Plays a day in which the server writes WAL at one rate, and each backup takes the same time. */
final class ExtraBackupsTest {

    private static final Instant NIGHT = Instant.parse("2027-01-08T02:00:00Z");
    private static final long MIB = 1 << 20;
    private static final int DAY = 86_400;

    /** @param mostWal the most that a recovery had to replay at any moment */
    private record Day(int backups, long mostWal) {}

    private static Header backup(int begun, int seconds, BackupKind kind) {
        return Backups.header(
                        BackupLabel.of(NIGHT.plusSeconds(begun), 1).value(),
                        1,
                        "0/3000028",
                        "0/3000100",
                        NIGHT.plusSeconds(begun + seconds).toString())
                .on(BackupLabel.of(NIGHT.minusSeconds(DAY), 1), kind);
    }

    private static Day day(long bytesPerSecond, int backupSeconds, long mostBytes, int percent) {
        Header newest = backup(0, backupSeconds, BackupKind.INCREMENTAL);
        int begun = 0;
        int backups = 0;
        long mostWal = 0;
        for (int second = backupSeconds; second < DAY; second += 10) {
            if (new ExtraBackups(newest, (second - begun) * bytesPerSecond, mostBytes)
                    .isDue(percent, (double) bytesPerSecond, NIGHT.plusSeconds(second))) {
                mostWal = Math.max(mostWal, (second + backupSeconds - begun) * bytesPerSecond);
                begun = second;
                newest = backup(begun, backupSeconds, BackupKind.EXTRA);
                second += backupSeconds;
                backups++;
            }
        }
        return new Day(backups, mostWal);
    }

    @Test
    void backupsEndBeforeThereIsTooMuchWal_andAreNotManyMoreThanThatNeeds() {
        Day day = day(MIB, 60, 2048 * MIB, 10);

        assertThat(day.mostWal()).isLessThanOrEqualTo(2048 * MIB);
        assertThat(day.backups()).isBetween(DAY / 2048, DAY / 1800);
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 50})
    void objectiveThatNeedsBackupsAllTheTime_getsOnlyItsPartOfTheTime(int percent) {
        Day day = day(10 * MIB, 60, 100 * MIB, percent);

        assertThat(day.backups() * 60).isBetween(DAY * percent / 125, DAY * percent / 100 + 60);
    }

    @Test
    void objectiveThatTheFilesMiss_anIdleServer_andNoPartOfTheTime_getNoBackup() {
        assertThat(day(MIB, 60, -1, 10).backups()).isZero();
        assertThat(day(0, 60, 32 * MIB, 10).backups()).isZero();
        assertThat(day(MIB, 60, 2048 * MIB, 0).backups()).isZero();
    }
}
