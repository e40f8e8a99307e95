package io.tidemark.sinks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.sinks.testing.Fault;
import io.tidemark.sinks.testing.FaultyStore;
import io.tidemark.sinks.testing.MemoryStore;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
}
