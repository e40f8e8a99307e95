package io.tidemark.pipeline.search.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.pipeline.repository.catalog.layout.CaptureName;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Database 5 was dropped. Each planted backup is of a primary, and begins on 18 December at midnight. */
final class DroppedDatabaseAuditTest {
    private static final TdeSet SET = TdeSet.bundled("aes256");
    private static final String BEFORE = "2026-12-01T00:00:00Z";
    private static final String AFTER = "2026-12-18T12:00:00Z";

    private PlantedRepository planted;

    @BeforeEach
    void open(@TempDir Path directory) {
        planted = new PlantedRepository(directory);
    }

    @AfterEach
    void close() {
        planted.close();
    }

    /** The capture is stored before the segment that has both the rotation and the DROP. */
    @Test
    void rotationInTheWal_ofTheDroppedDatabase_putsNoKeyInUse() {
        planted.captureAfterDrop(SET, BEFORE);
        planted.wal(
                3,
                AFTER,
                "[{\"lsn\":\"0/3000050\",\"what\":\"rotate-key\",\"database\":5,\"provider\":-1,\"key\":\"K\"}]");

        DestroyedKeyEffects destruction = DestroyedKeyEffects.of(planted.audit().get(0), new KeyName("K"));

        assertThat(destruction.isKnown()).isTrue();
        assertThat(destruction.servers()).isEmpty();
    }

    @Test
    void backup_needsTheKey_onlyIfTheDatabaseWasThereWhenItBegan() {
        CaptureName before = planted.captureAfterDrop(SET, BEFORE);
        CaptureName during = planted.captureAfterDrop(SET, AFTER);
        planted.backup("20261218T000000Z-00000a", 2, 3, before);
        planted.backup("20261218T000000Z-00000b", 2, 3, during);

        List<AuditedSystem.Backup> backups = planted.brief().get(0).backups();

        assertThat(backups.get(0).needs()).isEmpty();
        assertThat(backups.get(1).needs()).hasSize(1);
    }

    @Test
    void index_remembersTheLeftOverFiles() {
        for (int day = 10; day < 18; day++) {
            planted.captureAfterDrop(SET, "2026-12-" + day + "T00:00:00Z");
        }
        new KeyAudit().updateIndex(planted.repository, PlantedRepository.SYSTEM, Instant.EPOCH);

        assertThat(new CaptureIndex(planted.repository, PlantedRepository.SYSTEM, 0)
                        .captured()
                        .all())
                .hasSize(8)
                .allSatisfy(capture -> assertThat(capture.leftOver()).containsExactly("5_keys"));
    }
}
