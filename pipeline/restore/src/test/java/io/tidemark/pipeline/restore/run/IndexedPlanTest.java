package io.tidemark.pipeline.restore.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.log.IndexKeeper;
import io.tidemark.pipeline.repository.catalog.log.LogFactsField;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.TestBackup;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.repository.catalog.testing.Wal;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.sinks.testing.RecordingStore;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;

/** A plan goes through the WAL several times, and reads its index once. */
final class IndexedPlanTest {
    private static final int SEGMENTS = 80;

    private final TestRepository repository = new TestRepository();

    @AfterEach
    void wipe() {
        repository.keyring().close();
    }

    @Test
    void index_isListedAndReadOnce(@TempDir Path scratch) {
        TestBackup.ofDirectory(
                        Backups.header("20261127T020000Z-0a1b2c", 1, "0/3000028", "0/30000A0", "2026-11-27T02:00:00Z"))
                .store(repository);
        for (int number = 3; number <= SEGMENTS; number++) {
            repository.put(
                    ObjectNames.segment(Backups.SYSTEM, Wal.segment(1, number)),
                    new byte[1],
                    facts -> LogFactsField.into(facts, LogFacts.NONE),
                    TestRepository.ARCHIVED);
        }
        new IndexKeeper(new ArchivedLog(repository.objects(), Backups.SYSTEM, Wal.SIZE))
                .update(List.of(new LogSpan(Wal.segment(1, 3), Wal.segment(1, SEGMENTS))), 1);
        RecordingStore store = new RecordingStore(repository.store(), Mono.empty());

        Running.plan(RestoreRequest.latest(scratch.resolve("data")), Sources.of(repository, "local", store));

        assertThat(store.taken().stream().filter(request -> request.contains("/runs/")))
                .hasSizeGreaterThan(1)
                .doesNotHaveDuplicates();
    }
}
