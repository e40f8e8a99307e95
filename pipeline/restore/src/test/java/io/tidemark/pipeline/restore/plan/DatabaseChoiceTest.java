package io.tidemark.pipeline.restore.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.catalog.manifest.FileMode;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.PageChecksums;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.restore.draft.ReplayedDatabases;
import io.tidemark.pipeline.restore.files.ManifestSurvey;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;

final class DatabaseChoiceTest {
    private static final int PAGE = 8192;
    private static final int ROLLED_BACK = 0x0200;
    private static final int FROZEN = 0x0300;

    private static final List<StoredDatabase> THERE = List.of(
            new StoredDatabase(1, "template1", true, Set.of()),
            new StoredDatabase(5, "postgres", false, Set.of()),
            new StoredDatabase(16_400, "shop", false, Set.of()),
            new StoredDatabase(16_401, "archive", false, Set.of()),
            new StoredDatabase(16_402, "pattern", true, Set.of()));

    @Test
    void others_areLeftOut_butNotTemplatesNorWhatIsShared() {
        DatabaseChoice choice = DatabaseChoice.of(List.of("shop"), THERE, ReplayedDatabases.Changes.NONE);

        assertThat(choice.leftOut()).containsOnlyKeys(16_401L);
        assertThat(choice.isLeftOut(FilePath.of("base/16401/1259"))).isTrue();
        assertThat(choice.isLeftOut(FilePath.of("pg_tblspc/16500/PG_17_202406281/16401/2_fsm")))
                .isTrue();
        assertThat(choice.isLeftOut(FilePath.of("base/16401/PG_VERSION"))).isTrue();
        assertThat(choice.isLeftOut(FilePath.of("base/16400/PG_VERSION"))).isFalse();
        assertThat(choice.isLeftOut(FilePath.of("base/16400/1259"))).isFalse();
        assertThat(choice.isLeftOut(FilePath.of("global/1262"))).isFalse();
    }

    private static ManifestLine file(String path, long size) {
        FilePath name = FilePath.of(path);
        return ManifestLine.StoredFile.plain(
                name,
                size,
                new FileMode(0600),
                Instant.EPOCH,
                RelationSegment.at(name).orElse(null),
                PageChecksums.NONE,
                new ChunkReference(1, 0, 100, 100));
    }

    @Test
    void roomOnTheDisk_isThatOfTheRestoredDatabases() {
        ManifestSurvey survey = ManifestSurvey.of(Flux.just(
                Backups.header("20261127T020000Z-0a1b2c", 1, "0/3000028", "0/30000A0", "2026-11-27T02:00:00Z"),
                file("PG_VERSION", 3),
                file("base/16400/16500", 8192),
                file("base/16401/16500", 1L << 50),
                file("global/pg_control", 8192)));

        assertThat(survey.bytesOnDisk(Set.of())).isEqualTo((1L << 50) + 16_387);
        assertThat(survey.bytesOnDisk(Set.of(16_401L))).isEqualTo(16_387);
    }

    @Test
    void unknownName_isRefusedWithThoseThatAreThere() {
        assertThatThrownBy(() -> DatabaseChoice.of(List.of("shop", "Archive"), THERE, ReplayedDatabases.Changes.NONE))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("Archive")
                .satisfies(e -> assertThat(((UsageError) e).hint().orElseThrow())
                        .contains("archive, pattern, postgres, shop, template1"));
    }

    @Test
    void rows_areReadFromTheHeap_withoutThoseThatWereRolledBack() {
        ByteBuffer page = ByteBuffer.allocate(PAGE).order(ByteOrder.LITTLE_ENDIAN);
        tuple(page, 0, 16_400, "löwe", FROZEN);
        tuple(page, 1, 16_401, "never", ROLLED_BACK);
        tuple(page, 2, 16_402, "young", 0);
        page.putShort(12, (short) (24 + 4 * 4));

        assertThat(StoredDatabase.rows(page.array(), PAGE, any -> false, row -> Optional.empty()))
                .containsExactly(
                        new StoredDatabase(16_400, "löwe", false, Set.of()),
                        new StoredDatabase(16_402, "young", false, Set.of()));
    }

    private static void tuple(ByteBuffer page, int number, int oid, String name, int flags) {
        int at = PAGE - 200 * (number + 1);
        page.putInt(24 + 4 * number, at | 1 << 15 | 160 << 17);
        page.putShort(at + 20, (short) flags).put(at + 22, (byte) 32);
        page.putInt(at + 32, oid).put(at + 36, name.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void mapOfFileNames_saysWhereTheTableIs_orIsDamaged() {
        ByteBuffer map = ByteBuffer.allocate(512).order(ByteOrder.LITTLE_ENDIAN);
        map.putInt(0x592717).putInt(2).putInt(1260).putInt(1260).putInt(1262).putInt(16_777);

        assertThat(StoredDatabase.fileNumber(map.array())).isEqualTo(16_777);
        assertThatThrownBy(() -> StoredDatabase.fileNumber(new byte[512])).isInstanceOf(IntegrityFailed.class);
    }
}
