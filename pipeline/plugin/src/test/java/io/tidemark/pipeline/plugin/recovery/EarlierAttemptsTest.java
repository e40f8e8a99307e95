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
        Files.writeString(directory.resolve("PG_VERSION"), "18");
        new EarlierAttempts(directory, volume.resolve("spaces"), cluster).markThisOne();
        return directory;
    }

    private EarlierAttempts next(String cluster) {
        return new EarlierAttempts(volume.resolve("pgdata"), volume.resolve("spaces"), cluster);
    }

    @Test
    void attempt_isRemoved_withItsWal() throws IOException {
        Path earlier = attempt("pgdata_1", "ours");
        Files.createSymbolicLink(earlier.resolve("pg_wal"), volume.resolve("wal/pg_wal"));
        Path wal = Files.createDirectories(volume.resolve("wal/pg_wal_1/archive_status"));

        assertThat(next("ours").remove()).containsExactly(earlier);

        assertThat(earlier).doesNotExist();
        assertThat(wal.getParent()).doesNotExist();
    }

    /** The operator has deleted the data directory of that attempt, because it had no pg_control yet. */
    @Test
    void tablespace_ofAnAttemptThatWasKilled_isEmptied_unlessItHadFilesBefore() throws IOException {
        Files.createDirectories(volume.resolve("spaces/new"));
        Path before = Files.createDirectories(volume.resolve("spaces/used/data/PG_18"));
        next("ours").claimTablespaces();
        Path restored = Files.createDirectories(volume.resolve("spaces/new/data/PG_18"));

        next("theirs").claimTablespaces();
        assertThat(restored).exists();
        next("ours").claimTablespaces();

        assertThat(restored.getParent()).isEmptyDirectory();
        assertThat(before).exists();
    }

    @Test
    void tablespace_onWhichAnInstanceHasRun_stays() throws IOException {
        Files.createDirectories(volume.resolve("spaces/new"));
        next("ours").claimTablespaces();
        Path restored = Files.createDirectories(volume.resolve("spaces/new/data/PG_18"));
        EarlierAttempts.end(volume.resolve("pgdata"), volume.resolve("spaces"));

        next("ours").claimTablespaces();

        assertThat(restored).exists();
    }

    @Test
    void directories_ofAnotherCluster_orOnWhichAnInstanceHasRun_stay() throws IOException {
        Path others = attempt("pgdata_1", "theirs");
        Path used = attempt("pgdata_2", "ours");
        EarlierAttempts.end(used, volume.resolve("spaces"));
        Path elsewhere = attempt("copy", "ours");

        assertThat(next("ours").remove()).isEmpty();

        assertThat(List.of(others, used, elsewhere)).allMatch(one -> Files.exists(one.resolve("PG_VERSION")));
    }
}
