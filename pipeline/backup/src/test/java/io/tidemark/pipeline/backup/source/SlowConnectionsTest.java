package io.tidemark.pipeline.backup.source;

import static io.tidemark.pipeline.base.control.Await.awaitList;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.backup.request.BackupResult;
import io.tidemark.pipeline.backup.request.BackupSettings;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Backups into a store that limits each connection. The test counts rounds instead of seconds: in a round, each connection moves one pack. */
final class SlowConnectionsTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4, 8})
    @Tag("slow")
    void throughput_growsWithTheConnections(int uploads, @TempDir Path scratch) throws IOException {
        try (BackupBench bench = new BackupBench(scratch)) {
            bench.cluster.relation("base/5/20000", 0, 16 * 128);
            bench.settings = new BackupSettings(1, 4, 1 << 20, uploads, 1 << 20, scratch, "tidemark test");
            bench.wanted = BackupKind.FULL;
            Rounds store = new Rounds(uploads);
            Shelf shelf = bench.shelf("slow", store, Requirement.REQUIRED);

            BackupResult result = bench.backup().run(bench.cluster.root());

            assertThat(store.rounds).isEqualTo(Rounds.SLOW_PACKS / uploads);
            assertThat(store.most).as("packs in memory").hasValue(uploads);
            assertThat(result.footer().packs())
                    .isEqualTo(awaitList(shelf.objects()
                                    .names(ObjectNames.packPrefix(
                                            shelf.system, result.header().label())))
                            .size());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "256, 2, 4, 64, 1",
        "256, 16, 15, 32, 3",
        "512, 16, 31, 64, 3",
        "2048, 64, 127, 64, 15",
        "16, 64, 2, 4, 1"
    })
    void chunksAndUploads_growWithProcessorsAndMemory(long memory, int workers, int chunks, long pack, int uploads) {
        BackupSettings settings = BackupSettings.within(memory << 20, workers, 1, Path.of("/none"), "test");

        assertThat(List.of(settings.chunksInFlight(), settings.packBytes() >> 20, settings.uploads()))
                .isEqualTo(List.of(chunks, pack, uploads));
    }

    /** Ends a round when all connections are busy, and then answers the last put first. With fewer puts at once the backup hangs. */
    private static final class Rounds extends ForwardingStore {
        static final int SLOW_PACKS = 16;
        final AtomicInteger most = new AtomicInteger();
        volatile int rounds;
        private final int connections;
        private final AtomicInteger underWay = new AtomicInteger();
        private final Deque<Sinks.Empty<Void>> waiting = new ArrayDeque<>();
        private int packs;

        Rounds(int connections) {
            super(new MemoryStore());
            this.connections = connections;
        }

        @Override
        public Mono<PutOutcome> putIfAbsent(ObjectName name, ObjectBody body) {
            return !name.value().contains("/pack/")
                    ? store().putIfAbsent(name, body)
                    : Mono.defer(this::round)
                            .then(store().putIfAbsent(name, body))
                            .doOnSuccess(stored -> underWay.decrementAndGet());
        }

        private synchronized Mono<Void> round() {
            most.accumulateAndGet(underWay.incrementAndGet(), Math::max);
            if (++packs > SLOW_PACKS) {
                return Mono.empty();
            }
            Sinks.Empty<Void> end = Sinks.empty();
            waiting.push(end);
            if (waiting.size() == connections) {
                rounds = packs / connections;
                List<Sinks.Empty<Void>> ending = List.copyOf(waiting);
                waiting.clear();
                ending.forEach(put -> put.tryEmitEmpty().orThrow());
            }
            return end.asMono();
        }
    }
}
