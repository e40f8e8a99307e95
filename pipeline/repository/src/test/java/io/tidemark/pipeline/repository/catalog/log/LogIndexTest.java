package io.tidemark.pipeline.repository.catalog.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.log.ChangedFiles;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.view.WalEnds;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.testing.RecordingStore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Mono;

/** The index of a log whose directories have four segments of 1 GiB each. */
@Tag("slow")
final class LogIndexTest {
    private static final WalSegmentSize SIZE = new WalSegmentSize(1 << 30);
    private static final Instant NOON = Instant.parse("2026-11-22T12:00:00Z");
    private static final LogQuestion DRILL = facts -> facts.isCut(LogFacts.Part.RESTORE_POINTS)
            || facts.restorePoints().stream().anyMatch(point -> point.name().equals("drill"));

    private final MadeArchive archive = new MadeArchive();
    private final RecordingStore store = new RecordingStore(archive.store());

    private int drill = 41;

    @AfterEach
    void close() {
        archive.close();
    }

    @Test
    void question_withTheIndex_hasTheSameAnswerFromFewerObjects() {
        archive(0, 90);
        int without = search(LogSpan.Order.NEWEST_FIRST).requests();

        assertThat(update()).isEqualTo(22);

        Answer answer = search(LogSpan.Order.NEWEST_FIRST);
        assertThat(answer.segments()).containsExactly(segment(41));
        assertThat(answer.requests()).isLessThan(25).isLessThan(without / 4);
        assertThat(search(LogSpan.Order.OLDEST_FIRST).segments()).containsExactly(segment(41));
        assertThat(update()).isZero();

        archive.store().names().stream()
                .filter(name -> name.startsWith("index/"))
                .forEach(name -> archive.store().delete(ObjectName.of(name)).block());
        assertThat(search(LogSpan.Order.NEWEST_FIRST).segments()).containsExactly(segment(41));
    }

    @Test
    void damagedIndex_isIgnored() {
        archive(0, 90);
        assertThat(update()).isEqualTo(22);
        archive.store().names().stream()
                .filter(name -> name.startsWith("index/"))
                .forEach(name -> archive.store().plant(name, new byte[100]));

        assertThat(search(LogSpan.Order.NEWEST_FIRST).segments()).containsExactly(segment(41));
    }

    @Test
    void segmentThatTheIndexDoesNotKnow_isFound() {
        archive(0, 41);
        archive(42, 90);
        assertThat(update()).isEqualTo(22);
        assertThat(search(LogSpan.Order.NEWEST_FIRST).segments()).isEmpty();

        archive(41, 42);

        assertThat(search(LogSpan.Order.NEWEST_FIRST).segments()).containsExactly(segment(41));
        assertThat(update()).isEqualTo(1);
        assertThat(search(LogSpan.Order.NEWEST_FIRST).segments()).containsExactly(segment(41));
    }

    @ParameterizedTest
    @CsvSource({"0, 90, 17", "41, 43, 42", "40, 90, 87"})
    void segmentsThatWereReplaced_areAsked_andIndexedAgain(int from, int end, int moved) {
        archive(0, 90);
        update();
        IntStream.range(from, end)
                .forEach(number -> archive.store()
                        .uproot(ObjectNames.segment(MadeArchive.SYSTEM, segment(number))
                                .value()));
        drill = moved;
        archive(from, end);

        assertThat(search(LogSpan.Order.NEWEST_FIRST).segments()).containsExactly(segment(moved));
        assertThat(update()).isPositive();
        assertThat(update()).isZero();
        assertThat(search(LogSpan.Order.OLDEST_FIRST)).satisfies(answer -> {
            assertThat(answer.segments()).containsExactly(segment(moved));
            assertThat(answer.requests()).isLessThan(90 / 3);
        });
    }

    @Test
    void segmentThatIsGone_isNotFound_whateverTheIndexSays() {
        archive(0, 90);
        update();
        archive.store()
                .uproot(ObjectNames.segment(MadeArchive.SYSTEM, segment(41)).value());

        assertThat(search(LogSpan.Order.NEWEST_FIRST).segments()).isEmpty();
    }

    private record Answer(List<WalSegmentName> segments, int requests) {}

    private Answer search(LogSpan.Order order) {
        var unused = store.taken();
        ArchivedLog log = log();
        List<WalSegmentName> found = Mono.just(new WalEnds(log).spans(null))
                .flatMapMany(spans -> log.search(spans, order, DRILL))
                .map(SegmentLog::segment)
                .collectList()
                .blockOptional(Duration.ofSeconds(60))
                .orElseThrow();
        return new Answer(found, store.taken().size());
    }

    private int update() {
        return new IndexKeeper(log())
                .update(
                        new Inventory(archive.objects(), MadeArchive.SYSTEM)
                                .normalSegments()
                                .spans(SIZE),
                        100);
    }

    private ArchivedLog log() {
        return new ArchivedLog(archive.objectsOn(store), MadeArchive.SYSTEM, SIZE);
    }

    /** Stores segments with the facts of a commit; one has a restore point too. */
    private void archive(int from, int end) {
        for (int number = from; number < end; number++) {
            Instant time = NOON.plusSeconds(number);
            archive.putFacts(
                    segment(number),
                    new LogFacts(
                            100,
                            new LogFacts.XidRange(1000L + number, 1000L + number),
                            new LogFacts.Ends(1, 0, time, time, lsn(number)),
                            null,
                            number == drill
                                    ? List.of(new LogFacts.RestorePoint(lsn(number), time, "drill"))
                                    : List.of(),
                            List.of(),
                            List.of(),
                            List.of(),
                            List.of(),
                            List.of(),
                            List.of(),
                            List.of(),
                            List.of(),
                            Set.of(),
                            ChangedFiles.UNKNOWN,
                            null));
        }
    }

    private static Lsn lsn(int number) {
        return new Lsn((long) number << 30);
    }

    private static WalSegmentName segment(int number) {
        return WalSegmentName.of(TimelineId.FIRST, lsn(number), SIZE);
    }
}
