package io.tidemark.pipeline.restore.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.manifest.ClusterFacts;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Warnings in a plan about servers that cannot load pg_tde. */
final class ServerLibrariesTest {
    private static final List<String> CONFIGURATION = List.of("shared_preload_libraries = 'pg_tde'\n");

    private static Header of(int postgres) {
        ClusterFacts cluster = new ClusterFacts(
                Backups.SYSTEM, postgres, 1300, 202307071, WalSegmentSize.DEFAULT, 8192, 8192, 131072, 1);
        return Backups.of(
                cluster,
                Backups.header("20261127T020000Z-0a1b2c", 1, "0/3000028", "0/30000A0", "2026-11-27T02:00:00Z"));
    }

    @Test
    void postgresql16_runsPgTde_andTheBackupIsNotWarnedAbout() {
        assertThat(ServerLibraries.of(of(16), CONFIGURATION).notes()).isEmpty();
    }

    @Test
    void postgresql15_isWarnedAbout_unlessTheOriginHadLoadedPgTde() {
        assertThat(ServerLibraries.of(of(15), CONFIGURATION).notes())
                .singleElement()
                .asString()
                .startsWith("PostgreSQL 15 cannot load pg_tde, which needs 16 or newer");
        assertThat(ServerLibraries.of(Backups.withLibraries(of(15), "pg_tde"), CONFIGURATION)
                        .notes())
                .isEmpty();
    }
}
