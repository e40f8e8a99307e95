package io.tidemark.pipeline.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.runtime.MemoryBudget.Lease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

final class MemoryBudgetTest {
    private final MemoryBudget budget = new MemoryBudget(100);

    @Test
    void with_whenNothingIsLeft_waitsForItsTurn() {
        List<String> begun = new ArrayList<>();
        Disposable first = working(80, "first", begun);
        working(60, "second", begun);
        working(10, "third", begun);
        assertThat(begun).containsExactly("first");

        first.dispose();

        assertThat(begun).containsExactly("first", "second", "third");
        assertThat(budget.free()).isEqualTo(30);
    }

    private Disposable working(long bytes, String name, List<String> begun) {
        return budget.with(bytes, () -> Mono.fromRunnable(() -> begun.add(name)).then(Mono.never()))
                .subscribe();
    }

    @Test
    void with_moreThanThereIsAtAll_getsAllThereIs() {
        assertThat(budget.with(1000, () -> Mono.fromSupplier(budget::free)).block())
                .isZero();
    }

    @Test
    void tryTake_whileSomebodyWaits_getsNothing() {
        try (Lease first = budget.tryTake(60).orElseThrow()) {
            assertThat(first.bytes()).isEqualTo(60);
            Disposable waiting = budget.with(50, Mono::never).subscribe();
            assertThat(budget.tryTake(10)).isEmpty();

            waiting.dispose();

            assertThat(budget.tryTake(10)).hasValueSatisfying(Lease::close);
        }
    }

    /** The subscriber cancels while the memory is being given to him. */
    @Test
    void with_cancelledAtAnyMoment_losesNothing() {
        Random random = new Random(42);
        Flux.range(0, 2000)
                .flatMap(
                        i -> budget.with(
                                        1 + random.nextInt(60),
                                        () -> Mono.delay(Duration.ofNanos(random.nextInt(200_000))))
                                .takeUntilOther(Mono.delay(Duration.ofNanos(random.nextInt(400_000))))
                                .subscribeOn(Schedulers.parallel()),
                        16)
                .then()
                .block(Duration.ofSeconds(60));

        assertThat(Mono.fromSupplier(budget::free)
                        .filter(free -> free == 100)
                        .repeatWhenEmpty(tries -> tries.delayElements(Duration.ofMillis(5)))
                        .block(Duration.ofSeconds(10)))
                .isEqualTo(100);
    }
}
