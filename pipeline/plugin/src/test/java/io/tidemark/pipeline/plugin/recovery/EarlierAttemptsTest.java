package io.tidemark.pipeline.plugin.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EarlierAttemptsTest {
    @TempDir
    Path volume;

    private Path attempt(String name, String cluster) throws IOException {
        Path directory = Files.createDirectories(volume.resolve(name));
        Files.createDirectories(directory.resolve("pg_tblspc"));
        Files.writeString(directory.resolve("PG_VERSION"), "18");
        new EarlierAttempts(directory, cluster).markThisOne();
        return directory;
    }

    @Test
    void attempt_isRemoved_withItsWalAndTheContentOfItsTablespaces() throws IOException {
        Path earlier = attempt("pgdata_1", "ours");
        Files.createSymbolicLink(earlier.resolve("pg_wal"), volume.resolve("wal/pg_wal"));
        Path wal = Files.createDirectories(volume.resolve("wal/pg_wal_1/archive_status"));
        Files.createDirectories(volume.resolve("space/PG_18"));
        Files.createSymbolicLink(earlier.resolve("pg_tblspc/16400"), volume.resolve("space"));

        assertThat(new EarlierAttempts(volume.resolve("pgdata"), "ours").remove())
                .containsExactly(earlier);

        assertThat(earlier).doesNotExist();
        assertThat(wal.getParent()).doesNotExist();
        assertThat(volume.resolve("space")).isEmptyDirectory();
    }

    @Test
    void directories_ofAnotherCluster_orOnWhichAnInstanceHasRun_stay() throws IOException {
        Path others = attempt("pgdata_1", "theirs");
        Path used = attempt("pgdata_2", "ours");
        EarlierAttempts.end(used);
        Path elsewhere = attempt("copy", "ours");

        assertThat(new EarlierAttempts(volume.resolve("pgdata"), "ours").remove())
                .isEmpty();

        assertThat(List.of(others, used, elsewhere)).allMatch(one -> Files.exists(one.resolve("PG_VERSION")));
    }
}
