package io.tidemark.pipeline.daemon.metrics;

import static io.tidemark.pipeline.archive.ArchiveBench.MIB;
import static io.tidemark.pipeline.archive.ArchiveBench.SEGMENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.archive.ArchiveBench;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.runtime.store.ConfiguredRepository;
import io.tidemark.sinks.StoreFull;
import io.tidemark.sinks.testing.Fault;
import io.tidemark.sinks.testing.FaultyStore;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The metrics count archiving only by its events. So these must report everything that is counted. */
final class CountedArchivingTest {
    private final MemoryStore store = new MemoryStore("memory:a");
    private ArchiveBench bench;
    private HostMetrics metrics;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new ArchiveBench(directory);
        bench.offer(SEGMENT, ArchiveBench.segment(SEGMENT, 1));
        metrics = new HostMetrics(HostMetrics.Range.EVERYTHING, ArchiveBench.CLOCK, bench.files);
    }

    @AfterEach
    void close() {
        bench.close();
    }

    private Standing.Cluster pushed() {
        bench.push(SEGMENT).onErrorComplete().block();
        EventLog counting = metrics.counting(EventLog.silent()).ofCluster("main");
        bench.events.forEach(counting::report);
        WatchedCluster.Place a = place("a", Requirement.REQUIRED);
        WatchedCluster.Place b = place("b", Requirement.OPTIONAL);
        metrics.watch(List.of(Standings.watched("main", List.of(a, b))), Flux.empty());
        return metrics.now().clusters().get(0);
    }

    private static WatchedCluster.Place place(String name, Requirement requirement) {
        return new WatchedCluster.Place(
                new ConfiguredRepository(name, requirement, name, Mono.never(), Mono.empty()), null);
    }

    @Test
    void archivedSegment_countsWithItsBytesInEachRepository() {
        bench.required("a", store).optional("b", new MemoryStore("memory:b"));

        Standing.Cluster cluster = pushed();

        assertThat(cluster.repositories()).allSatisfy(repository -> {
            assertThat(repository.files()).isEqualTo(1);
            assertThat(repository.bytes()).isEqualTo(MIB);
            assertThat(repository.lastArchived()).isEqualTo(ArchiveBench.CLOCK.instant());
            assertThat(repository.errors()).isEmpty();
        });
        assertThat(cluster.failures()).isEmpty();
    }

    @Test
    void segmentThatIsThereAlready_countsOnce() {
        bench.required("a", store);
        bench.push(SEGMENT).block();

        assertThat(pushed().repositories().get(0).files()).isEqualTo(1);
    }

    @Test
    void fullRepository_isAnErrorOfItsOwn_andTheFileFails() {
        bench.required("a", FaultyStore.of(store, Fault.put().fails(new StoreFull("disk full", null))));

        Standing.Cluster cluster = pushed();

        Standing.Repository repository = cluster.repositories().get(0);
        assertThat(repository.errors()).containsExactly(Map.entry("store", 1L));
        assertThat(repository.lastError().message()).contains("disk full");
        assertThat(repository.files()).isZero();
        assertThat(cluster.failures()).containsExactly(Map.entry("store", 1L));
    }

    @Test
    void requiredRepositoryThatHangs_isCountedThoughNothingFailedThere() {
        bench.deadline = Duration.ofMillis(300);
        bench.required("a", FaultyStore.of(store, Fault.put().hangs()));

        Standing.Cluster cluster = pushed();

        assertThat(cluster.repositories().get(0).errors()).containsExactly(Map.entry("deadline", 1L));
        assertThat(cluster.failures()).containsExactly(Map.entry("deadline", 1L));
    }
}
