package io.tidemark.pipeline.archive;

import static io.tidemark.pipeline.archive.ArchiveBench.SEGMENT;
import static io.tidemark.pipeline.archive.ArchiveBench.SYSTEM;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.postgres.wal.WalFixtures;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.test.StepVerifier;

/** Archives a segment while the segments before it are still being archived. */
final class TurnTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final String OBJECT = SYSTEM + "/wal/00000001/0000000100000000/" + SEGMENT;

    private final MemoryStore store = new MemoryStore("memory:a");
    private final Sinks.Empty<Void> turn = Sinks.empty();
    private final Sinks.Empty<Void> reached = Sinks.empty();
    private ArchiveBench bench;
    private Mono<Void> push;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new ArchiveBench(directory.resolve("data"));
        bench.required("a", store).offer(SEGMENT, WalFixtures.cluster(SEGMENT));
        Mono<Void> waiting = Mono.defer(() -> {
            reached.emitEmpty((signal, result) -> false);
            return turn.asMono();
        });
        push = bench.archiver().push(Path.of("pg_wal", SEGMENT), waiting);
    }

    @AfterEach
    void close() {
        bench.close();
    }

    @Test
    void segment_beforeItsTurn_isReadButNotVisible() {
        StepVerifier verifier = StepVerifier.create(push).expectComplete().verifyLater();
        StepVerifier.create(reached.asMono()).expectComplete().verify(LONG);
        assertThat(store.names()).isEmpty();

        turn.emitEmpty((signal, result) -> false);

        verifier.verify(LONG);
        assertThat(store.names()).containsExactly(OBJECT);
    }

    @Test
    void segment_whenTheOneBeforeItFails_isNotStored() {
        turn.emitError(new StoreFailed("the one before it"), (signal, result) -> false);

        StepVerifier.create(push).expectErrorMessage("the one before it").verify(LONG);

        assertThat(store.names()).isEmpty();
    }
}
