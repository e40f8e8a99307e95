package io.tidemark.pipeline.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.CRC32;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler.Worker;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

final class CpuThreadsTest {
    private static final Duration LONG = Duration.ofSeconds(60);

    private final CpuThreads cpu = new CpuThreads("test-cpu", 2);
    private final Disposable.Composite running = Disposables.composite();

    @AfterEach
    void close() {
        cpu.dispose();
    }

    /** Every second worker has long steps. Two of these meet only if they run at the same time. */
    @Test
    void longSteps_ofTwoFiles_runSideBySide() throws InterruptedException {
        AtomicInteger under = new AtomicInteger();
        CountDownLatch met = new CountDownLatch(2);
        for (int file = 0; file < 2; file++) {
            Worker light = cpu.createWorker();
            Worker heavy = cpu.createWorker();
            running.add(light.schedule(() -> {}));
            running.add(heavy.schedule(() -> {
                under.incrementAndGet();
                CRC32 sum = new CRC32();
                while (under.get() < 2 && !cpu.isDisposed()) {
                    sum.update(1);
                }
                met.countDown();
            }));
        }

        assertThat(met.await(LONG.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void tasksOfOneWorker_keepTheirOrder() {
        List<Integer> numbers = Flux.range(0, 1000).publishOn(cpu).collectList().block(LONG);

        assertThat(numbers).hasSize(1000).isSorted();
    }

    @Test
    void delayedAndPeriodicTasks_run() {
        StepVerifier.create(Mono.delay(Duration.ofMillis(1), cpu))
                .expectNext(0L)
                .expectComplete()
                .verify(LONG);
        StepVerifier.create(Flux.interval(Duration.ofMillis(1), cpu).take(3))
                .expectNext(0L, 1L, 2L)
                .expectComplete()
                .verify(LONG);
    }

    @Test
    void threads_mayNotBlock() {
        assertThat(Mono.fromCallable(Schedulers::isInNonBlockingThread)
                        .subscribeOn(cpu)
                        .block(LONG))
                .isTrue();
    }

    @Test
    void end_waitsForRunningTasks() {
        AtomicInteger ended = new AtomicInteger();
        for (int i = 0; i < 100; i++) {
            running.add(cpu.schedule(ended::incrementAndGet));
        }

        cpu.disposeGracefully().block(LONG);

        assertThat(ended).hasValue(100);
    }

    /** A read that was cancelled may hand its buffer on only while the process ends. */
    @Test
    void taskThatComesAfterTheDisposal_stillRuns() throws InterruptedException {
        CountDownLatch ran = new CountDownLatch(1);
        Worker worker = cpu.createWorker();
        cpu.dispose();

        running.add(worker.schedule(ran::countDown));

        assertThat(ran.await(LONG.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }
}
