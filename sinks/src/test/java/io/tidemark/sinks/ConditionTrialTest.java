package io.tidemark.sinks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.sinks.testing.Fault;
import io.tidemark.sinks.testing.FaultyStore;
import io.tidemark.sinks.testing.MemoryStore;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

/** {@code init} runs the trial on a store that repeats no request, so the trial has to do that itself. */
final class ConditionTrialTest {
    private final StoreUnavailable reset = new StoreUnavailable("connection reset", null);
    private final MemoryStore store = new MemoryStore();

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void readThatIsCutOnce_isRepeated(int read) {
        run(Fault.get().nth(read).cutAfter(100, reset));

        assertThat(store.list("").collectList().block()).isEmpty();
    }

    @Test
    void readsThatAlwaysFail_endWithTheStoresError() {
        assertThatThrownBy(() -> run(Fault.get().fails(reset))).isSameAs(reset);
    }

    private void run(Fault fault) {
        new ConditionTrial(FaultyStore.of(store, fault))
                .run(ObjectName.of("trial"))
                .block(Duration.ofMinutes(1));
    }

    @Test
    void storeThatTakesOneWriteASecondForEachName_passes_andNothingStays() {
        Map<ObjectName, Long> lastWrite = new ConcurrentHashMap<>();
        ObjectStore limited = new ForwardingStore(store) {
            @Override
            public Mono<PutOutcome> putIfAbsent(ObjectName name, ObjectBody body) {
                return limit(name).then(super.putIfAbsent(name, body));
            }

            @Override
            public Mono<Void> delete(ObjectName name) {
                return limit(name).then(super.delete(name));
            }

            private Mono<Void> limit(ObjectName name) {
                return Mono.fromRunnable(() -> {
                    long now = Schedulers.parallel().now(TimeUnit.MILLISECONDS);
                    if (now - lastWrite.getOrDefault(name, -1000L) < 1000) {
                        throw StoreUnavailable.slowDown("429 TooManyRequests", null);
                    }
                    lastWrite.put(name, now);
                });
            }
        };

        StepVerifier.withVirtualTime(() -> new ConditionTrial(limited).run(ObjectName.of("trial")))
                .thenAwait(Duration.ofMinutes(1))
                .expectComplete()
                .verify(Duration.ofMinutes(1));

        assertThat(store.list("").collectList().block()).isEmpty();
    }
}
