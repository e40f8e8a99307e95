package io.tidemark.pipeline.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which timeline a server is on. Its pg_wal has the history of timeline 2. */
final class LocalHistoriesTest {
    private static final Lsn FORK = Lsn.parse("0/3000100");

    private ArchiveBench bench;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new ArchiveBench(directory.resolve("data"));
        Files.writeString(
                bench.data.resolve("pg_wal/00000002.history"), "1\t" + FORK + "\tno recovery target specified\n");
    }

    @AfterEach
    void close() {
        bench.close();
    }

    private void firstSegmentArrives() throws IOException {
        Files.createFile(bench.data.resolve("pg_wal/" + WalSegmentName.of(TimelineId.of(2), FORK, bench.segmentSize)));
    }

    private long current(@Nullable Lsn replayed) {
        return LocalHistories.in(bench.data)
                .current(bench.origin(), replayed)
                .timeline()
                .number();
    }

    @Test
    void primary_beforeItsFirstCheckpoint_isOnTheNewTimeline() throws IOException {
        bench.onTimeline(1).replayedTo(2);

        assertThat(current(null)).isEqualTo(2);
    }

    @Test
    void primary_withFilesOfAnotherServer_staysOnItsTimeline() throws IOException {
        bench.onTimeline(1);
        firstSegmentArrives();

        assertThat(current(null)).isEqualTo(1);
    }

    @Test
    void standby_isOnALaterTimeline_onceItHasASegmentOfIt() throws IOException {
        bench.followingTimeline(1);
        assertThat(current(null)).isEqualTo(1);
        assertThat(current(FORK.plus(8))).isEqualTo(1);

        firstSegmentArrives();

        assertThat(current(null)).isEqualTo(2);
        assertThat(current(FORK.plus(8))).isEqualTo(2);
        assertThat(current(FORK)).as("replay has not passed the branch point").isEqualTo(1);
    }
}
