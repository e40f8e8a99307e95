package io.tidemark.pipeline.daemon.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.daemon.fetch.Look.Outcome;
import io.tidemark.pipeline.runtime.MemoryBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;

final class LookTest {
    private final MemoryBudget memory = new MemoryBudget(10);
    private final Disposable.Composite running = Disposables.composite();

    /** The segment may be delivered on another thread before the fetching thread has told everybody that it is there. */
    @Test
    void look_thatIsClosedWhileItTellsThatItEnded_endsOnceWithoutAnError() {
        Look look = new Look(memory.tryTake(10).orElseThrow());
        List<Object> told = new ArrayList<>();
        running.add(look.held()
                .doOnTerminate(() -> CompletableFuture.runAsync(look::close).join())
                .subscribe(told::add, told::add));

        look.start(Mono.empty(), told::add);

        assertThat(told).containsExactly(Outcome.NOT_FOUND);
        assertThat(memory.free()).isEqualTo(memory.total());
    }
}
