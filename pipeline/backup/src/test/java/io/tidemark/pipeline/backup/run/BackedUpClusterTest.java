package io.tidemark.pipeline.backup.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ClusterFacts;
import io.tidemark.pipeline.repository.catalog.manifest.FileMode;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.manifest.WalPoint;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** Which backups cannot be the parent of the next one, and why. */
final class BackedUpClusterTest {
    private static final SystemIdentifier SYSTEM = new SystemIdentifier(7_710_995_161_739_907_408L);
    private static final TimelineId SECOND = TimelineId.of(2);
    private static final TimelineHistory FIRST_HISTORY = TimelineHistory.none(TimelineId.FIRST);
    private static final TimelineHistory SECOND_HISTORY = TimelineHistory.parse(SECOND, "1\t0/5000000\tno reason\n");

    private static BackedUpCluster origin(TimelineId timeline, String position, int checksumVersion) {
        return new BackedUpCluster(
                SYSTEM, timeline, Lsn.parse(position), 8192, 131_072, WalSegmentSize.DEFAULT, checksumVersion);
    }

    private static Header backup(TimelineId timeline, String stop) {
        Instant time = Instant.parse("2026-11-27T02:00:00Z");
        return new Header(
                new BackupLabel("20261127T020000Z-3f0c9a"),
                BackupKind.FULL,
                null,
                new ClusterFacts(SYSTEM, 17, 1700, 202_406_281, WalSegmentSize.DEFAULT, 8192, 8192, 131_072, 1),
                new Node("db1-0a1b2c"),
                BackupOrigin.PRIMARY,
                timeline,
                Lsn.parse("0/2000028"),
                new WalPoint(Lsn.parse("0/2000028"), time),
                new WalPoint(Lsn.parse(stop), time),
                "START",
                null,
                FileMode.parse("0700"));
    }

    @Test
    void backupOfTheSameTimeline_isAParent() {
        assertThat(origin(TimelineId.FIRST, "0/4000000", 1)
                        .refusal(backup(TimelineId.FIRST, "0/3000000"), FIRST_HISTORY, FIRST_HISTORY))
                .isEmpty();
    }

    @Test
    void backupThatEndsAheadOfTheStandby_isNoParent() {
        assertThat(origin(TimelineId.FIRST, "0/2500000", 1)
                        .refusal(backup(TimelineId.FIRST, "0/3000000"), FIRST_HISTORY, FIRST_HISTORY))
                .contains("it ends at 0/3000000, and this server has come to 0/2500000 only");
    }

    @Test
    void backupFromBeforeAPromotion_isAParent() {
        assertThat(origin(SECOND, "0/6000000", 1)
                        .refusal(backup(TimelineId.FIRST, "0/3000000"), SECOND_HISTORY, FIRST_HISTORY))
                .isEmpty();
    }

    @Test
    void backupThatEndsAfterTheTimelineWasLeft_isNoParent() {
        assertThat(origin(SECOND, "0/7000000", 1)
                        .refusal(backup(TimelineId.FIRST, "0/6000000"), SECOND_HISTORY, FIRST_HISTORY))
                .contains("timeline 2 left timeline 1 at 0/5000000, before the end of that backup");
    }

    /** Two servers were promoted to the same timeline number. What counts is where each left the old timeline. */
    @Test
    void backupOfAnotherTimelineWithTheSameNumber_isNoParent() {
        TimelineId third = TimelineId.of(3);
        TimelineHistory own = TimelineHistory.parse(third, "1\t0/5000000\tno reason\n2\t0/6000000\tno reason\n");
        TimelineHistory other = TimelineHistory.parse(SECOND, "1\t0/4000000\tno reason\n");

        assertThat(origin(third, "0/7000000", 1).refusal(backup(SECOND, "0/5500000"), own, SECOND_HISTORY))
                .isEmpty();
        assertThat(origin(third, "0/7000000", 1).refusal(backup(SECOND, "0/5500000"), own, other))
                .contains("its timeline 2 is not one that timeline 3 comes from");
    }

    @Test
    void backupFromBeforeChecksumsWereSwitchedOnOrOff_isNoParent() {
        assertThat(origin(TimelineId.FIRST, "0/4000000", 0)
                        .refusal(backup(TimelineId.FIRST, "0/3000000"), FIRST_HISTORY, FIRST_HISTORY))
                .contains("data checksums were switched off since");
    }
}
