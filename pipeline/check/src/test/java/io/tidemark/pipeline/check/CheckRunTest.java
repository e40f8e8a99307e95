package io.tidemark.pipeline.check;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.sinks.testing.ManualTimer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

final class CheckRunTest {
    private static final Duration DEADLINE = Duration.ofSeconds(60);

    private final ManualTimer time = new ManualTimer();
    private final AtomicInteger asked = new AtomicInteger();
    private final CheckRun check = new CheckRun(
            Mono.defer(() -> {
                asked.incrementAndGet();
                return Mono.error(new PostgresFailed("connection refused"));
            }),
            DEADLINE,
            time);

    @Test
    void probeThatFails_becomesAFinding_andTheOthersStillRun() {
        check.add("first", report -> awaitDone(Mono.error(new IllegalStateException("a bug"))));
        check.add("second", report -> report.ok("fine"));

        StepVerifier.create(check.findings())
                .assertNext(finding -> {
                    assertThat(finding.probe()).isEqualTo("first");
                    assertThat(finding.verdict()).isEqualTo(Verdict.FAIL);
                    assertThat(finding.text()).isEqualTo("IllegalStateException: a bug");
                })
                .expectNext(Finding.ok("second", "fine"))
                .verifyComplete();
    }

    @Test
    void probeThatThrowsBeforeItRuns_becomesAFindingToo() {
        check.add("first", report -> {
            throw new IllegalArgumentException("no");
        });

        StepVerifier.create(check.findings())
                .expectNextMatches(finding -> finding.failure() instanceof IllegalArgumentException)
                .verifyComplete();
    }

    @Test
    void findings_comeInTheProbesOrderAlthoughProbesRunSideBySide() {
        CompletableFuture<String> fastHasReported = new CompletableFuture<>();
        check.add("slow", report -> report.ok(fastHasReported.join()));
        check.add("fast", report -> {
            report.ok("");
            fastHasReported.complete("");
        });

        StepVerifier.create(check.findings().map(Finding::probe))
                .expectNext("slow", "fast")
                .verifyComplete();
    }

    @Test
    void probeThatHangs_endsAtTheDeadline_andKeepsItsEarlierFindings() {
        CompletableFuture<Thread> other = new CompletableFuture<>();
        check.add("hangs", report -> {
            report.ok("so far");
            awaitDone(Mono.never());
        });
        check.add("other", report -> {
            report.ok("");
            other.complete(Thread.currentThread());
        });

        StepVerifier.create(check.findings())
                .expectNext(Finding.ok("hangs", "so far"))
                .then(() -> {
                    assertThatCode(() -> other.join().join()).doesNotThrowAnyException();
                    time.advanceTimeBy(DEADLINE);
                })
                .assertNext(finding -> {
                    assertThat(finding.probe()).isEqualTo("hangs");
                    assertThat(finding.kind()).isEqualTo(FailureKind.DEADLINE);
                    assertThat(finding.text()).isEqualTo("no answer within 60 s");
                })
                .expectNext(Finding.ok("other", ""))
                .verifyComplete();
    }

    @Test
    void unreachableServer_isAskedOnce_andItsProbesAreSkipped() {
        for (String name : List.of("role", "wal_level")) {
            check.add(name, report -> report.withServer(check.server(), known -> report.ok("asked without a server")));
        }

        StepVerifier.create(check.findings())
                .expectNext(Finding.skipped("role", "no connection to the server"))
                .expectNext(Finding.skipped("wal_level", "no connection to the server"))
                .verifyComplete();
        assertThat(asked).hasValue(1);
    }
}
