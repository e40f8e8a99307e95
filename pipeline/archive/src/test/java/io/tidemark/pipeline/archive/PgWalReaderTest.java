package io.tidemark.pipeline.archive;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.sequential;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The records that a server has after a position. */
final class PgWalReaderTest {
    @Test
    void commitThatHasBegunSegmentsBeforeThePosition_isRead(@TempDir Path directory) throws IOException {
        try (ArchiveBench bench = new ArchiveBench(directory.resolve("data")).onTimeline(1)) {
            int size = bench.segmentSize.bytes();
            MadeWal wal = MadeWal.from(new Lsn(size), size);
            Lsn commit = wal.longCommit(700, Instant.parse("2026-11-22T12:00:00Z"), size / 4 * 3);
            byte[] all = wal.wholeSegments();
            for (int at = 0; at < all.length; at += size) {
                WalSegmentName name =
                        WalSegmentName.of(TimelineId.FIRST, wal.start().plus(at), bench.segmentSize);
                Files.write(bench.data.resolve("pg_wal/" + name), Arrays.copyOfRange(all, at, at + size));
            }
            List<Lsn> starts = new ArrayList<>();

            assertThat(await(sequential(() -> {
                        PgWalReader own =
                                new PgWalReader(bench.origin(), bench.server(), Duration.ofSeconds(10), bench.files);
                        own.read(
                                own.path(),
                                wal.start().plus(3L * size),
                                record -> starts.add(record.start().lsn()),
                                () -> !starts.isEmpty());
                        return starts;
                    })))
                    .containsExactly(commit);
        }
    }
}
