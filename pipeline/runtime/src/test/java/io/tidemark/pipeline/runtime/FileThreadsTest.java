package io.tidemark.pipeline.runtime;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.sequential;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.test.StepVerifier;

/** A call that hangs does not hold up any other call. */
@Tag("slow")
final class FileThreadsTest {
    private static final int MORE_THAN_THREADS = 40;
    private static final Duration LONG = Duration.ofSeconds(60);

    private final FileThreads files = new FileThreads("test-files");
    private final CountDownLatch released = new CountDownLatch(1);
    private final Disposable.Composite running = Disposables.composite();

    @AfterEach
    void close() {
        released.countDown();
        files.dispose();
    }

    private void hang(int calls) {
        for (int i = 0; i < calls; i++) {
            running.add(hanging().subscribe());
        }
    }

    private Mono<Boolean> hanging() {
        return Mono.fromCallable(() -> released.await(10, TimeUnit.MINUTES)).subscribeOn(files);
    }

    @Test
    void calls_whenMoreHangThanThereAreThreads_goOn() {
        hang(MORE_THAN_THREADS);

        assertThat(Mono.fromCallable(() -> "answered").subscribeOn(files).block(LONG))
                .isEqualTo("answered");
    }

    @Test
    void deadline_whenAllCallsHang_ends() {
        hang(MORE_THAN_THREADS);

        StepVerifier.create(hanging().timeout(Duration.ofMillis(10), files))
                .expectError(TimeoutException.class)
                .verify(LONG);
    }

    /** Reactor's elastic scheduler gives the thread of a cancelled task to the next one, which then waits for ever. */
    @Test
    void calls_afterHangingOnesWereCancelled_goOn() {
        for (int i = 0; i < MORE_THAN_THREADS; i++) {
            hanging().subscribe().dispose();
        }

        assertThat(Flux.range(0, MORE_THAN_THREADS)
                        .flatMap(i -> Mono.fromCallable(() -> i).subscribeOn(files))
                        .count()
                        .block(LONG))
                .isEqualTo(MORE_THAN_THREADS);
    }

    @Test
    void worker_ofManyTasks_runsOneAfterTheOtherInOrder() throws InterruptedException {
        Scheduler.Worker worker = files.createWorker();
        List<Integer> order = Collections.synchronizedList(new ArrayList<>());
        AtomicBoolean busy = new AtomicBoolean();
        AtomicBoolean together = new AtomicBoolean();
        int tasks = 1000;
        CountDownLatch done = new CountDownLatch(tasks);

        for (int i = 0; i < tasks; i++) {
            int task = i;
            worker.schedule(() -> {
                together.compareAndSet(false, busy.getAndSet(true));
                order.add(task);
                busy.set(false);
                done.countDown();
            });
        }

        assertThat(done.await(LONG.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(order).isSorted().hasSize(tasks);
        assertThat(together).isFalse();
        worker.dispose();
    }

    /** On a busy machine, a delay can be over before the call that has asked for it returns. */
    @Test
    void delays_thatAreOverAtOnce_allEnd() {
        int delays = 20_000;

        assertThat(Flux.range(0, delays)
                        .flatMap(i -> Mono.delay(Duration.ofNanos(1), files), 4)
                        .count()
                        .block(LONG))
                .isEqualTo(delays);
    }

    @Test
    void delayed_whenDisposed_doesNotRun() {
        AtomicBoolean ran = new AtomicBoolean();

        files.schedule(() -> ran.set(true), 50, TimeUnit.MILLISECONDS).dispose();

        assertThat(Mono.delay(Duration.ofMillis(100), files).block(LONG)).isZero();
        assertThat(ran).isFalse();
    }

    /** A cancelled flow may reach its clean-up only while the process ends. */
    @Test
    void cleanUpThatARunningTaskBegins_stillRunsAfterTheDisposal() {
        AtomicBoolean cleanedUp = new AtomicBoolean();
        running.add(hanging()
                .doOnNext(ended -> files.schedule(() -> cleanedUp.set(true)))
                .subscribe());
        files.dispose();

        released.countDown();

        files.disposeGracefully().block(LONG);
        assertThat(cleanedUp).isTrue();
    }

    @Test
    void answerThatComesAfterTheDisposal_isStillPassedOn() {
        files.dispose();

        assertThat(Mono.fromCallable(() -> "answer").subscribeOn(files).block(LONG))
                .isEqualTo("answer");
    }

    @Test
    void disposeGracefully_waitsForRunningTasks() {
        AtomicBoolean ended = new AtomicBoolean();
        running.add(hanging().doOnNext(ended::set).subscribe());
        Mono<Void> disposal = files.disposeGracefully();

        released.countDown();

        disposal.block(LONG);
        assertThat(ended).isTrue();
    }

    @Test
    void await_onTheseThreads_isRefusedButSequentialIsNot() {
        assertThatThrownBy(
                        () -> await(Mono.fromCallable(() -> await(Mono.just(1))).subscribeOn(files)))
                .hasMessageContaining("must not wait");
        assertThat(await(sequential(() -> await(Mono.just(1))).subscribeOn(files)))
                .isEqualTo(1);
    }
}
