package io.tidemark.pipeline.keys.vault;

import static io.tidemark.pipeline.keys.Await.one;
import static io.tidemark.pipeline.keys.vault.VaultBench.KEY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.cache.CacheBounds;
import io.tidemark.pipeline.keys.cache.CachingKeyProvider;
import io.tidemark.pipeline.keys.provider.KeyProvider;
import io.tidemark.pipeline.postgres.wire.EventLoops;
import io.tidemark.sinks.testing.ManualTimer;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** The token's file is read when it is needed, may be replaced at any time, and is never quoted. */
final class VaultTokenTest {
    private static final EventLoops LOOPS = EventLoops.open(1);

    private VaultBench bench;

    @BeforeEach
    void open(@TempDir Path directory) {
        bench = new VaultBench(directory, LOOPS);
    }

    @AfterEach
    void close() {
        bench.close();
    }

    @AfterAll
    static void end() {
        LOOPS.close().block();
    }

    @Test
    void fetch_tokenExchangedMeanwhile_isReadAgain() {
        KeyProvider provider = bench.provider();
        one(provider.fetch(KEY)).close();
        bench.vault.letIn("s.second");
        bench.token.write("s.second and what follows is no token\n");

        one(provider.fetch(KEY)).close();

        assertThat(bench.vault.connections()).isEqualTo(2);
    }

    @Test
    void fetch_tokenExchangedWhileItIsRefused_isReadOnceMore() {
        bench.vault.play((request, raw) -> {
            bench.token.write("s.second");
            bench.vault.letIn("s.second");
            return null;
        });

        one(bench.provider().fetch(KEY)).close();

        assertThat(bench.vault.connections()).isEqualTo(2);
    }

    @Test
    void fetch_tokenRefusedAndNoOtherThere_isAskedOnce() {
        bench.vault.letIn("s.other");

        assertThat(bench.failure(KEY, Reason.DENIED).hint())
                .hasValueSatisfying(hint -> assertThat(hint).contains("expired").contains("secret/data/tidemark-prod"));
        assertThat(bench.vault.requests())
                .filteredOn(request -> request.startsWith("GET /v1/secret/"))
                .hasSize(1);
    }

    @Test
    void fetch_serverThatRepeatsTheToken_isNotQuoted() {
        bench.vault.play("403 Forbidden", "{\"errors\":[\"bad token s.first from you\"]}");

        assertThat(bench.failure(KEY, Reason.DENIED)).hasMessageNotContaining("s.first");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " \n", "a\u0001b", "\u007f"})
    void fetch_fileWithoutAToken_isRefusedBeforeAnythingIsSent(String content) {
        bench.token.write(content);

        assertThat(bench.failure(KEY, Reason.UNUSABLE)).hasMessageContaining("token");
        assertThat(bench.vault.connections()).isZero();
    }

    @Test
    void fetch_tokenFileGone_saysNothingOfTheKey() {
        bench.token.delete();

        assertThat(bench.failure(KEY, Reason.UNUSABLE)).hasMessageContaining("does not exist");
    }

    @Test
    void fetch_tokenFileGoneForAMoment_takesNoKeyOutOfTheCache() throws InterruptedException {
        ManualTimer time = new ManualTimer();
        BlockingQueue<Event> events = new LinkedBlockingQueue<>();
        Duration hour = Duration.ofHours(1);
        try (CachingKeyProvider cache = new CachingKeyProvider(
                bench.provider(),
                new CacheBounds(hour, hour, 1),
                Clock.systemUTC(),
                time,
                new Random(1),
                events::add)) {
            one(cache.fetch(KEY)).close();
            one(cache.fetch(KEY)).close();
            bench.token.delete();

            time.advanceTimeBy(hour.multipliedBy(9).dividedBy(10));
            assertThat(events.poll(20, TimeUnit.SECONDS))
                    .extracting(event -> event.kind().code())
                    .isEqualTo("TM-KPR-001");

            one(cache.fetch(KEY)).close();
        }
    }

    @Test
    void fetch_tokenFileThatOthersRead_isAFaultOfTheConfiguration() {
        bench.token.permit("rw-r--r--");

        assertThat(catchThrowableOfType(
                        UsageError.class, () -> one(bench.provider().fetch(KEY))))
                .hasMessageContaining("open to others");
    }

    @Test
    void fetch_tokenFileOnAFileSystemThatHangs_endsInTime() {
        Scheduler hanging = Schedulers.newBoundedElastic(1, 100, "hanging files");
        hanging.schedule(() -> VaultBench.await(bench.end));

        KeysFailed failure = catchThrowableOfType(
                KeysFailed.class,
                () -> one(bench.provider(Duration.ofMillis(200), hanging).fetch(KEY)));
        bench.end.countDown();
        hanging.dispose();

        assertThat(failure.reason()).isEqualTo(Reason.UNREACHABLE);
        assertThat(failure)
                .hasMessageContaining(bench.token.path().toString())
                .hasMessageContaining("was not read within 200 ms");
    }
}
