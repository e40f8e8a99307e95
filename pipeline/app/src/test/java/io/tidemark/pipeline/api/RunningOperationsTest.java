package io.tidemark.pipeline.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.hint.ClusterHints;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import reactor.core.scheduler.Schedulers;

final class RunningOperationsTest {
    /** With this scheduler, the subscriber runs on the operation's thread. So it closes before that thread can take another step. */
    private final RunningOperations running = new RunningOperations(Schedulers.immediate());

    @Test
    void closingRightAfterTheResult_bringsNoError() throws Exception {
        CompletableFuture<String> end = new CompletableFuture<>();

        var unused = running.value(ClusterHints.NONE, () -> "stored")
                .flux()
                .subscribe(result -> running.cancelAll(), end::completeExceptionally, () -> end.complete("completed"));

        assertThat(end.get()).isEqualTo("completed");
    }
}
