package io.tidemark.pipeline.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static reactor.core.publisher.Sinks.EmitFailureHandler.FAIL_FAST;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.postgres.wal.SegmentCheck.Extent;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalFixtures;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.log.LogFactsField;
import io.tidemark.pipeline.repository.catalog.log.SegmentEnding;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.PutReceipt;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.stage.Bytes;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.pipeline.repository.stage.ContentDigest;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;
import reactor.util.context.Context;

/**
 * The facts that archive-push finds in a segment are the same as those that are found later in a segment that was stored
 * without them.
 */
@Tag("slow")
final class InspectedPushTest {
    private static final long SEED = 20261224_03;
    private static final int MIB = WalSegmentSize.MIN.bytes();
    private static final WalSegmentName FIRST = WalFixtures.name("000000010000000000000001");

    private final MemoryStore archive = new MemoryStore("memory:a");
    private final MemoryStore second = new MemoryStore("memory:b");
    private ArchiveBench bench;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new ArchiveBench(directory.resolve("data"));
        bench.required("a", archive).required("b", second);
    }

    @AfterEach
    void close() {
        bench.close();
    }

    @Test
    void realSegments_haveTheSameFacts() throws IOException {
        for (String segment : WalFixtures.CLUSTER) {
            assertThat(same(WalFixtures.name(segment), WalFixtures.cluster(segment))
                            .damage())
                    .isEmpty();
        }
    }

    @Test
    void realSegmentsWithRecordsOfPgTde_haveTheSameFacts() throws IOException {
        bench.system = new SystemIdentifier(WalFixtures.BASIC_SYSTEM);
        for (String segment : WalFixtures.BASIC) {
            assertThat(same(WalFixtures.name(segment), WalFixtures.basic(segment))
                            .records())
                    .isPositive();
        }
    }

    @Test
    void madeSegments_haveTheSameFacts_alsoWithRecordsThatAreCutOrDamaged() throws IOException {
        bench.system = new SystemIdentifier(MadeWal.SYSTEM);
        Random random = new Random(SEED);
        byte[] made = MadeWal.ofMuch(random, 4 * MIB).bytes();
        WalSegmentName segment = FIRST;
        for (int at = 0; at + MIB <= made.length; at += MIB) {
            byte[] bytes = Arrays.copyOfRange(made, at, at + MIB);
            boolean damaged = at >= 2 * MIB;
            if (damaged) {
                for (int page = 10; page < 120; page += 20) {
                    bytes[8192 * page + 100 + random.nextInt(1000)] ^= 1;
                }
            }

            LogFacts facts = same(segment, bytes);

            assertThat(facts.damage().isEmpty())
                    .as("seed " + SEED + ", " + segment)
                    .isEqualTo(!damaged);
            assertThat(facts.ends()).isNotNull();
            segment = segment.next(WalSegmentSize.MIN);
        }
    }

    @Test
    void fastRepository_getsAllFacts_whileASlowOneHasOnlyBegun() {
        bench.system = new SystemIdentifier(MadeWal.SYSTEM);
        byte[] bytes = madeSegment();
        ObjectName name = ObjectNames.segment(bench.system, FIRST);
        Sinks.Empty<Void> fastHasRead = Sinks.empty();
        Sinks.Empty<Void> slowHasBegun = Sinks.empty();
        Iterator<Flux<ByteBuf>> readings = List.of(
                        Bytes.cut(bytes, 65_536)
                                .concatWith(Mono.fromRunnable(() -> fastHasRead.emitEmpty(FAIL_FAST)))
                                .concatWith(slowHasBegun.asMono().then(Mono.empty())),
                        Mono.fromRunnable(() -> slowHasBegun.emitEmpty(FAIL_FAST))
                                .thenMany(Flux.<ByteBuf>never()))
                .iterator();
        SealedBody body = body(bench.clock, bench.cpu, Flux.defer(readings::next));

        StepVerifier.create(Mono.firstWithSignal(
                        bench.repository("a", archive).objects().put(name, body),
                        fastHasRead
                                .asMono()
                                .then(bench.repository("b", second).objects().put(name, body))))
                .expectNextMatches(PutReceipt.Stored.class::isInstance)
                .expectComplete()
                .verify(Duration.ofSeconds(60));

        assertThat(told(archive, FIRST)).isEqualTo(read(FIRST, bytes, facts -> facts));
    }

    @Test
    void pushThatIsCancelledWhileItsFactsAreMade_reportsNoLateFailure() {
        bench.system = new SystemIdentifier(MadeWal.SYSTEM);
        Sinks.Empty<Void> factsAreMade = Sinks.empty();
        InstantSource time = () -> {
            factsAreMade.emitEmpty(FAIL_FAST);
            return Instant.EPOCH;
        };
        List<Throwable> late = new CopyOnWriteArrayList<>();
        Scheduler thread = Schedulers.newSingle("compress");
        try {
            SealedBody body = body(time.withZone(ZoneOffset.UTC), thread, Bytes.cut(madeSegment(), 65_536));

            StepVerifier.create(bench.repository("a", archive)
                            .objects()
                            .put(ObjectNames.segment(bench.system, FIRST), body)
                            .takeUntilOther(factsAreMade.asMono())
                            // This waits for the end of the step that has made the facts.
                            .then(Mono.empty().subscribeOn(thread))
                            .contextWrite(Context.of("reactor.onErrorDropped.local", (Consumer<Throwable>) late::add)))
                    .expectComplete()
                    .verify(Duration.ofSeconds(60));
        } finally {
            thread.dispose();
        }

        assertThat(late).isEmpty();
    }

    private SealedBody body(Clock clock, Scheduler cpu, Flux<ByteBuf> file) {
        return new SegmentFlow(bench.system, 0, "test", clock, new Compress(1, cpu), bench.events::add)
                .in(
                        new SegmentFlow.Segment(FIRST, Extent.WHOLE, new Node(bench.node), null, null, null),
                        TimelineHistory.assumed(FIRST.timeline()),
                        file,
                        UnaryOperator.identity());
    }

    @Test
    void factsOfInspector2_whichMayLackCommits_areNotBelieved() {
        bench.system = new SystemIdentifier(MadeWal.SYSTEM);
        byte[] bytes = madeSegment();

        LogFacts found = read(
                FIRST, bytes, facts -> LogFactsField.into(facts, LogFacts.NONE).with("inspected", 2));

        assertThat(found).isEqualTo(read(FIRST, bytes, facts -> facts));
        assertThat(found.ends()).isNotNull();
    }

    @Test
    void factsOfInspector2_stillShowWhatTheyHave() throws IOException {
        bench.system = new SystemIdentifier(MadeWal.SYSTEM);
        LogFacts found = same(FIRST, madeSegment());
        Facts bare = Facts.of(Facts.WAL, new ContentDigest("0".repeat(64), MIB), Instant.EPOCH, "test");
        Facts older = SegmentEnding.full(LogFactsField.into(bare, found).with("inspected", 2));

        assertThat(LogFactsField.atLeast(older)).contains(found);
        assertThat(SegmentEnding.completeUntil(older)).isPresent().isEqualTo(found.latestTime());
    }

    private static byte[] madeSegment() {
        return Arrays.copyOf(MadeWal.ofMuch(new Random(SEED), 2 * MIB).bytes(), MIB);
    }

    private LogFacts same(WalSegmentName segment, byte[] bytes) throws IOException {
        bench.offer(segment.toString(), bytes);
        bench.push(segment.toString()).block(Duration.ofSeconds(60));
        LogFacts found = read(segment, bytes, facts -> facts);

        assertThat(told(archive, segment)).isEqualTo(found);
        assertThat(told(second, segment)).isEqualTo(found);
        return found;
    }

    private LogFacts told(MemoryStore store, WalSegmentName segment) {
        return bench.repository("any", store)
                .objects()
                .facts(ObjectNames.segment(bench.system, segment))
                .flatMap(facts -> Mono.justOrEmpty(LogFactsField.of(facts)))
                .blockOptional(Duration.ofSeconds(60))
                .orElseThrow();
    }

    /** Returns what a search finds in a segment that an earlier version stored with these facts. */
    private LogFacts read(WalSegmentName segment, byte[] bytes, UnaryOperator<Facts> stored) {
        MemoryStore older = new MemoryStore("memory:older");
        bench.plant(
                older,
                ObjectNames.segment(bench.system, segment),
                bytes,
                digest -> stored.apply(Facts.of(Facts.WAL, digest, bench.clock.instant(), "test")));
        ArchivedLog log = new ArchivedLog(bench.repository("older", older).objects(), bench.system, WalSegmentSize.MIN);
        // A quick search, as by info, must not put incomplete facts into the index.
        return log.ofInspected()
                .of(segment)
                .then(log.of(segment))
                .blockOptional(Duration.ofSeconds(60))
                .orElseThrow()
                .facts();
    }
}
