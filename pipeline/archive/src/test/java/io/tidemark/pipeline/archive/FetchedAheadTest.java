package io.tidemark.pipeline.archive;

import static io.tidemark.pipeline.archive.ArchiveBench.SEGMENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.archive.Answer.Found;
import io.tidemark.pipeline.archive.request.BranchPoints;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.archive.request.RecoveryRules;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.segments.ChosenBranch;
import io.tidemark.pipeline.repository.stage.DurableFile.Admission;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.testing.Fault;
import io.tidemark.sinks.testing.FaultyStore;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** Segments that are fetched into memory before PostgreSQL asks for them. They pass the same checks as any other file. */
@Tag("slow")
final class FetchedAheadTest {
    private static final String ENCRYPTED = "00000001000000000000000A";

    private final MemoryStore store = new MemoryStore("memory:a");
    private ArchiveBench bench;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new ArchiveBench(directory.resolve("data"));
    }

    @AfterEach
    void close() {
        bench.close();
    }

    @Test
    void segmentInMemory_isDelivered_whenTheRepositoryIsGone() throws IOException {
        byte[] segment = stored(SEGMENT);
        HeldSegment held = ahead(SEGMENT);
        assertThat(filesInWal()).as("nothing is written before it is asked for").containsExactly(SEGMENT);
        store.names().forEach(store::uproot);

        assertThat(delivered(held, SEGMENT)).isEqualTo(new Found("a"));

        assertThat(bench.fetched()).isEqualTo(segment);
    }

    @Test
    void segmentInMemory_isDeliveredOnce() throws IOException {
        stored(SEGMENT);
        HeldSegment held = ahead(SEGMENT);
        delivered(held, SEGMENT);

        StepVerifier.create(bench.fetcher().deliver(held, request(SEGMENT), Admission.always()))
                .verifyError(IllegalStateException.class);
    }

    @Test
    void segmentThatIsMissing_orDamaged_orOutOfReach_givesNothingInsteadOfAnError() throws IOException {
        bench.required("a", store);
        StepVerifier.create(bench.fetcher().ahead(request(SEGMENT))).verifyComplete();
        store.plant(ArchiveBench.SYSTEM + "/wal/00000001/0000000100000000/" + SEGMENT, new byte[5000]);
        StepVerifier.create(bench.fetcher().ahead(request(SEGMENT))).verifyComplete();
        try (ArchiveBench away = new ArchiveBench(bench.data)) {
            away.required("a", FaultyStore.of(store, Fault.any().fails(new StoreUnavailable("down", null))));
            StepVerifier.create(away.fetcher().ahead(request(SEGMENT))).verifyComplete();
        }
    }

    @Test
    void segmentOfAnotherLength_isNotKept() {
        bench.required("a", store);
        bench.plant(
                store,
                ObjectName.of(ArchiveBench.SYSTEM + "/wal/00000001/0000000100000000/" + SEGMENT),
                new byte[1000],
                "wal");

        StepVerifier.create(bench.fetcher().ahead(request(SEGMENT))).verifyComplete();
    }

    /** CountingLeakDetector fails the test if a buffer is not released. */
    @Test
    void cancelledLookAhead_leavesNothingInMemory() throws IOException {
        stored(SEGMENT);
        for (int micros = 0; micros < 12_000; micros += 2000) {
            // The segment may arrive before the cancellation.
            bench.fetcher()
                    .ahead(request(SEGMENT))
                    .doOnNext(HeldSegment::close)
                    .take(Duration.ofNanos(micros * 1000L))
                    .then()
                    .as(StepVerifier::create)
                    .verifyComplete();
        }
    }

    /**
     * The server may have new ranges since the segment was fetched. Encrypted by the old ones, it would be noise to the server,
     * or reuse a keystream.
     */
    @Test
    void segmentOfAServerThatEncrypts_isClosedByTheRangesOfItsDelivery() throws IOException {
        TdeServer server = TdeServer.basic();
        server.into(bench).required("a", store);
        bench.offer(ENCRYPTED, server.raw().get(ENCRYPTED));
        bench.push(ENCRYPTED).block();
        HeldSegment held = ahead(ENCRYPTED);

        try (WalRangeTable later = server.freshRange(bench, ENCRYPTED)) {
            delivered(held, ENCRYPTED);

            assertThat(bench.fetched()).isNotEqualTo(server.raw().get(ENCRYPTED));
            assertThat(TdeServer.closed(later, ENCRYPTED, bench.fetched()))
                    .isEqualTo(server.plain().get(ENCRYPTED));
        }
    }

    @Test
    void segmentOfAServerThatEncrypts_isNotDelivered_whenItsKeyIsGone() throws IOException {
        TdeServer server = TdeServer.basic();
        server.into(bench).required("a", store);
        bench.offer(ENCRYPTED, server.raw().get(ENCRYPTED));
        bench.push(ENCRYPTED).block();
        HeldSegment held = ahead(ENCRYPTED);
        TdeServer.takeKey(bench);

        StepVerifier.create(bench.fetcher().deliver(held, request(ENCRYPTED), Admission.always()))
                .verifyError(io.tidemark.pipeline.base.failure.KeysFailed.class);

        assertThat(filesInWal()).containsExactly(ENCRYPTED);
    }

    private byte[] stored(String name) throws IOException {
        byte[] segment = ArchiveBench.segment(name, 1);
        bench.required("a", store).offer(name, segment);
        bench.push(name).block();
        return segment;
    }

    private HeldSegment ahead(String name) {
        HeldSegment held = bench.fetcher().ahead(request(name)).block(Duration.ofSeconds(60));
        assertThat(held).isNotNull();
        return held;
    }

    private Answer delivered(HeldSegment held, String name) {
        Mono<Answer> delivery = bench.fetcher().deliver(held, request(name), Admission.always());
        Answer answer = delivery.block(Duration.ofSeconds(60));
        assertThat(answer).isNotNull();
        return answer;
    }

    private static FetchRequest request(String name) {
        return new FetchRequest(
                WalFileName.parse(name).orElseThrow(),
                Path.of("pg_wal", "RECOVERYXLOG"),
                new RecoveryRules(null, null, ChosenBranch.none()),
                BranchPoints.none());
    }

    private Stream<String> filesInWal() throws IOException {
        try (Stream<Path> files = Files.list(bench.data.resolve("pg_wal"))) {
            return files.map(file -> file.getFileName().toString()).toList().stream();
        }
    }
}
