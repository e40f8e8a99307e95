package io.tidemark.pipeline.restore.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.control.Await;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.TestBackup;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.restore.files.RestoreMarker;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.sinks.testing.RecordingStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

final class CancelledRestoreTest {
    private static final Header HEADER =
            Backups.header("20261127T020000Z-0a1b2c", 1, "0/3000028", "0/30000A0", "2026-11-27T02:00:00Z");
    private final TestRepository repository = new TestRepository();

    @TempDir
    private Path scratch;

    @AfterEach
    void wipe() {
        repository.keyring().close();
    }

    @Test
    void interrupt_whileTheRepositoryIsRead_leavesADirectoryThatCannotStart_andTheNextRunCompletesIt() {
        byte[] content = RandomContent.random(20_000, 5);
        TestBackup.ofDirectory(HEADER).file("base/5/1", content).store(repository);
        repository.wal(1, 3, 4);
        Path target = scratch.resolve("data");
        Sinks.Empty<Void> asked = Sinks.empty();
        AtomicBoolean cancelled = new AtomicBoolean();
        Mono<Void> hanging = Mono.<Void>never()
                .doOnRequest(demand -> {
                    var unused = asked.tryEmitEmpty();
                })
                .doOnCancel(() -> cancelled.set(true));
        RecordingStore store =
                new RecordingStore(repository.store(), Mono.defer(() -> Files.exists(target) ? hanging : Mono.empty()));
        RestorePlan plan = Running.plan(RestoreRequest.latest(target), Sources.of(repository, "local", store));

        Disposable running =
                Await.sequential(() -> Running.run(plan, List.of())).subscribe();
        asked.asMono().block(Duration.ofMinutes(1));
        running.dispose();
        Await.settle(Duration.ofMinutes(1));

        assertThat(cancelled).isTrue();
        assertThat(target.resolve(RestoreMarker.NAME)).exists();
        assertThat(target.resolve("global/pg_control")).doesNotExist();
        assertThat(target.resolve("recovery.signal")).doesNotExist();

        Running.run(Running.plan(repository, RestoreRequest.latest(target)));

        assertThat(target.resolve("base/5/1")).hasBinaryContent(content);
        assertThat(target.resolve("global/pg_control")).exists();
        assertThat(target.resolve(RestoreMarker.NAME)).doesNotExist();
    }
}
