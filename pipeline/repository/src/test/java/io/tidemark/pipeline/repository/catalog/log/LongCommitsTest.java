package io.tidemark.pipeline.repository.catalog.log;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.pipeline.repository.catalog.log.MadeArchive.SIZE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Searches find a commit whose record continues through other segments. */
final class LongCommitsTest {
    private static final Instant NOON = Instant.parse("2026-11-22T12:00:00Z");
    private static final Instant LATER = NOON.plusSeconds(60);

    private final MadeArchive archive = new MadeArchive();
    private final MadeWal wal = MadeWal.ofDefaults();
    private final WalSegmentName first = WalSegmentName.of(TimelineId.FIRST, wal.start(), SIZE);

    @AfterEach
    void close() {
        archive.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {8, 16, 24, 32, 1000})
    void commitOverFourSegments_countsForTheSegmentInWhichItBegins(int bytesInFirstSegment) {
        wal.commit(700, NOON);
        wal.fillUntil(bytesInFirstSegment);
        wal.longCommitPrepared(701, LATER, 600_000);
        wal.switched();
        LogSpan all = new LogSpan(first, archive.put(wal, TimelineId.FIRST));

        assertThat(Commits.last(archive.log(), all)).contains(Map.entry(first, LATER));
        assertThat(Commits.count(archive.log(), List.of(all), Lsn.INVALID)).isEqualTo(2);
        assertThat(awaitList(archive.log()
                        .forwards(
                                List.of(all),
                                facts -> facts.ends() != null
                                        && facts.ends().to().isAfter(NOON))))
                .singleElement()
                .satisfies(
                        found -> assertThat(found.facts().xids().contains(701)).isTrue());
    }

    @Test
    void segmentInTheMiddleOfARecord_hasNoRecords_andDoesNotEndEarly() {
        wal.longCommit(701, LATER, 900_000);
        wal.switched();
        archive.put(wal, TimelineId.FIRST);
        List<Lsn> starts = new ArrayList<>();

        assertThat(awaitOptional(archive.log()
                        .records(
                                first.next(SIZE),
                                record -> starts.add(record.start().lsn()))))
                .isEmpty();
        assertThat(starts).isEmpty();
    }

    @Test
    void commitWhoseEndIsNotArchived_doesNotCount_untilItIs() {
        wal.commit(700, NOON);
        wal.longCommit(701, LATER, 600_000);
        wal.switched();
        LogSpan all = new LogSpan(first, archive.put(wal, TimelineId.FIRST));
        String last = archive.store().names().stream()
                .filter(name -> name.endsWith(all.last().toString()))
                .findFirst()
                .orElseThrow();
        byte[] stored = archive.store().content(last);

        archive.store().uproot(last);
        assertThat(await(archive.log().of(first)).facts().ends().to()).isEqualTo(NOON);
        archive.store().plant(last, stored);
        assertThat(await(archive.log().of(first)).facts().ends().to()).isEqualTo(LATER);
    }
}
