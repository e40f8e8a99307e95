package io.tidemark.pipeline.daemon.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.log.LogFactsField;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.repository.catalog.testing.Wal;
import java.time.Clock;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** The service adds the WAL that it has archived to the index. */
final class RepositoryWatchTest {
    private final TestRepository repository = new TestRepository();
    private final AtomicLong archived = new AtomicLong();
    private final RepositoryWatch watch = new RepositoryWatch(
            Optional::empty, archived::get, () -> 0, Clock.fixed(TestRepository.ARCHIVED, ZoneOffset.UTC));

    /** Returns the objects of the index after these segments were archived, and the service has looked. */
    private List<String> after(int first, int last) {
        for (int number = first; number <= last; number++) {
            repository.put(
                    ObjectNames.segment(Backups.SYSTEM, Wal.segment(1, number)),
                    new byte[1],
                    facts -> LogFactsField.into(facts.with("segmentSize", Wal.SIZE.bytes()), LogFacts.NONE),
                    TestRepository.ARCHIVED);
            archived.incrementAndGet();
        }
        assertThat(watch.look(Mono.fromSupplier(repository::opened)).block(Duration.ofMinutes(1)))
                .isNotNull();
        return repository.store().names().stream()
                .filter(name -> name.startsWith("index/log/"))
                .map(name -> name.substring(name.lastIndexOf('/') + 1))
                .toList();
    }

    @Test
    void index_isReplacedAfter32NewSegments() {
        assertThat(after(1, 31)).isEmpty();
        assertThat(after(32, 32)).containsExactly("0000000100000000.32");
        assertThat(after(33, 63)).containsExactly("0000000100000000.32");
        assertThat(after(64, 70)).containsExactly("0000000100000000.70");
    }
}
