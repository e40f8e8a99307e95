package io.tidemark.pipeline.base.control;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitCleanUp;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.pipeline.base.control.Await.awaitFirst;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.pipeline.base.control.Await.sequential;
import static io.tidemark.pipeline.base.control.Await.within;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.util.concurrent.DefaultEventExecutor;
import io.tidemark.pipeline.base.failure.DeadlinePassed;
import io.tidemark.pipeline.base.failure.StoreFailed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

@Timeout(60)
final class AwaitTest {
    private static final Duration SHORT = Duration.ofMillis(20);
    private static final Duration LONG = Duration.ofHours(1);

    @Test
    void await_ofWorkOnAnotherThread_returnsItsResult() {
        assertThat(await(Mono.just(7).delayElement(SHORT))).isEqualTo(7);
        assertThat(awaitOptional(Mono.empty())).isEmpty();
        assertThat(awaitList(Flux.range(1, 3).delayElements(SHORT))).containsExactly(1, 2, 3);
        assertThatThrownBy(() -> await(Mono.empty())).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void await_ofAFailure_throwsItUnchanged() {
        StoreFailed failure = new StoreFailed("the disk is full");
        assertThatThrownBy(() -> awaitDone(Mono.error(failure)))
                .isSameAs(failure)
                .hasNoSuppressedExceptions();
    }

    @Test
    void await_ofFailuresThatReactorHasJoined_throwsTheFirst() {
        StoreFailed first = new StoreFailed("the disk is full");
        Mono<Void> both = Mono.whenDelayError(Mono.error(first), Mono.error(new StoreFailed("the disk is gone")));

        assertThatThrownBy(() -> awaitDone(both)).isSameAs(first);
    }

    @Test
    void sequential_ofACheckedFailure_signalsItAsItCame() {
        IOException failure = new IOException("the disk is gone");
        assertThatThrownBy(() -> awaitDone(Mono.error(failure)))
                .isInstanceOf(UncheckedIOException.class)
                .cause()
                .isSameAs(failure);
        assertThat(await(sequential(() -> await(Mono.error(failure))).onErrorResume(Mono::just)))
                .isSameAs(failure);
    }

    @Test
    void awaitEach_ofALongListing_asksOnlyAFewAheadAndFailsAfterTheItems() {
        AtomicInteger made = new AtomicInteger();
        List<Integer> ahead = new ArrayList<>();
        Flux<Integer> items = Flux.range(1, 1000)
                .doOnNext(made::set)
                .concatWith(Mono.error(new StoreFailed("the listing broke off")));
        assertThatThrownBy(() -> awaitEach(items, item -> ahead.add(made.get() - item)))
                .isInstanceOf(StoreFailed.class);
        assertThat(ahead).hasSize(1000).allMatch(count -> count < 32);
    }

    @Test
    void awaitFirst_thatFindsItsItem_hasAskedForNoLaterOneAndCancels() {
        AtomicInteger made = new AtomicInteger();
        AtomicBoolean cancelled = new AtomicBoolean();
        Flux<Integer> items = Flux.range(1, 1000).doOnNext(made::set).doOnCancel(() -> cancelled.set(true));

        assertThat(awaitFirst(items, item -> item == 3)).contains(3);
        assertThat(made).hasValue(3);
        assertThat(cancelled).isTrue();
        assertThat(awaitFirst(items, item -> false)).isEmpty();
    }

    @Test
    void awaitEach_whoseConsumerThrows_cancels() {
        AtomicBoolean cancelled = new AtomicBoolean();
        assertThatThrownBy(() -> awaitEach(Flux.range(1, 1000).doOnCancel(() -> cancelled.set(true)), item -> {
                    throw new StoreFailed("no");
                }))
                .isInstanceOf(StoreFailed.class);
        assertThat(cancelled).isTrue();
    }

    @Test
    void within_afterItsDeadline_cancelsAndIsNotCaughtAsAFailure() {
        AtomicInteger open = new AtomicInteger();
        Mono<String> never =
                Mono.<String>never().doOnSubscribe(s -> open.incrementAndGet()).doOnCancel(open::decrementAndGet);
        String result = within(
                SHORT,
                () -> {
                    try {
                        return within(LONG, () -> await(never), () -> "the inner deadline");
                    } catch (RuntimeException e) {
                        return "caught";
                    }
                },
                () -> "late");
        assertThat(result).isEqualTo("late");
        assertThat(open).hasValue(0);
        assertThat(within(
                        LONG, () -> within(SHORT, () -> await(never), () -> "inner") + await(Mono.just("!")), () -> ""))
                .isEqualTo("inner!");
    }

    @Test
    void sequential_whenCancelled_cancelsItsWaitStartsNothingNewAndCleansUp() throws InterruptedException {
        List<String> steps = new CopyOnWriteArrayList<>();
        CountDownLatch waiting = new CountDownLatch(1);
        Disposable running = sequential(() -> {
                    try {
                        return await(Mono.never()
                                .doOnSubscribe(s -> waiting.countDown())
                                .doOnCancel(() -> steps.add("cancelled")));
                    } catch (RuntimeException e) {
                        return steps.add("caught");
                    } finally {
                        awaitCleanUp(LONG, Mono.delay(SHORT).doOnNext(tick -> steps.add("cleaned up")));
                        awaitDone(Mono.fromRunnable(() -> steps.add("went on")));
                    }
                })
                .subscribe(result -> steps.add("result"), failure -> steps.add("failure"));
        waiting.await();
        running.dispose();
        Await.settle(LONG);
        assertThat(steps).containsExactly("cancelled", "cleaned up");
    }

    @Test
    void sequential_cancelledAfterItsResult_doesNotInterruptTheSubscriber() {
        Boolean interrupted = await(sequential(() -> 1)
                .flux()
                .next()
                .map(one -> Thread.currentThread().isInterrupted()));
        assertThat(interrupted).isFalse();
    }

    @Test
    void awaitCleanUp_thatHangs_endsAtItsOwnLimit() {
        assertThatThrownBy(() -> awaitCleanUp(SHORT, Mono.never())).isInstanceOf(DeadlinePassed.class);
    }

    @Test
    void await_onASharedThread_isRefusedButSequentialIsNot() {
        DefaultEventExecutor loop = new DefaultEventExecutor();
        for (Scheduler shared : List.of(Schedulers.newParallel("cpu", 1), Schedulers.fromExecutor(loop))) {
            assertThatThrownBy(() ->
                            await(Mono.fromCallable(() -> await(Mono.just(1))).subscribeOn(shared)))
                    .hasMessageContaining("must not wait");
            assertThat(await(sequential(() -> await(Mono.just(1))).subscribeOn(shared)))
                    .isEqualTo(1);
            shared.dispose();
        }
        var unused = loop.shutdownGracefully();
    }
}
