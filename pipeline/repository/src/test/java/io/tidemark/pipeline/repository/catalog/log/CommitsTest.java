package io.tidemark.pipeline.repository.catalog.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class CommitsTest {
    private static final Instant NOON = Instant.parse("2026-11-22T12:00:00Z");
    private final MadeArchive archive = new MadeArchive();
    private final MadeWal wal = MadeWal.ofDefaults();

    @AfterEach
    void close() {
        archive.close();
    }

    @Test
    void count_fromAPositionWithinASegment_leavesOutEarlierCommitsAndAborts() {
        wal.commit(745, NOON);
        Lsn second = wal.commit(746, NOON.plusSeconds(1));
        wal.abort(747, NOON.plusSeconds(2));
        wal.commit(748, NOON.plusSeconds(3));
        WalSegmentName segment = archive.put(wal, TimelineId.FIRST);
        List<LogSpan> spans = List.of(new LogSpan(segment, segment));

        assertThat(Commits.count(archive.log(), spans, second)).isEqualTo(2);
        assertThat(Commits.count(archive.log(), spans, segment.start(MadeArchive.SIZE)))
                .isEqualTo(3);
    }

    @Test
    void last_beforeAnAbort_isTheLatestCommit() {
        wal.commit(745, NOON.plusSeconds(1));
        wal.commit(746, NOON);
        wal.abort(747, NOON.plusSeconds(2));
        WalSegmentName segment = archive.put(wal, TimelineId.FIRST);

        assertThat(Commits.last(archive.log(), new LogSpan(segment, segment)))
                .contains(Map.entry(segment, NOON.plusSeconds(1)));
    }
}
