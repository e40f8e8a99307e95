package io.tidemark.sinks;

import static io.tidemark.sinks.InTurn.inTurn;
import static io.tidemark.sinks.InTurn.inTurnDelayError;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.SignalType;
import reactor.test.StepVerifier;

class InTurnTest {
    private static final int ITEMS = 200_000 * Integer.getInteger("tidemark.effort", 1);

    /** The other operators that get callables from us are here too, so that a new version of Reactor is tried on them. */
    static Stream<Named<Function<Flux<Integer>, Flux<Integer>>>> operators() {
        return Stream.of(
                Named.of("just", inTurn(Mono::just)),
                Named.of("callable", inTurn(item -> Mono.fromCallable(() -> item))),
                Named.of("supplier", inTurn(item -> Mono.fromSupplier(() -> item), 1)),
                Named.of("flux", inTurn(item -> Flux.just(item), 1)),
                Named.of("delayed error", inTurnDelayError(Mono::just, 1)),
                Named.of("flatMap", items -> items.flatMap(Mono::just, 1)),
                Named.of("flatMapSequential", items -> items.flatMapSequential(Mono::just, 4, 1)),
                Named.of("concatMapIterable", items -> items.concatMapIterable(List::of, 1)));
    }

    @ParameterizedTest
    @MethodSource("operators")
    @Tag("slow")
    void operator_requestsFromTwoThreads_emitsEachItemOnce(Function<Flux<Integer>, Flux<Integer>> operator)
            throws InterruptedException {
        ConcurrentLinkedQueue<Integer> received = new ConcurrentLinkedQueue<>();
        AtomicBoolean ended = new AtomicBoolean();
        BaseSubscriber<Integer> subscriber = new BaseSubscriber<>() {
            @Override
            protected void hookOnSubscribe(Subscription subscription) {}

            @Override
            protected void hookOnNext(Integer item) {
                received.add(item);
            }

            @Override
            protected void hookFinally(SignalType signal) {
                ended.set(true);
            }
        };
        Flux.range(0, ITEMS).hide().transform(operator).subscribe(subscriber);
        Runnable asking = () -> {
            while (!ended.get()) {
                subscriber.request(1);
            }
        };
        Thread second = new Thread(asking);
        second.start();
        asking.run();
        second.join();

        List<Integer> all = List.copyOf(received);
        assertThat(IntStream.range(0, all.size()).filter(i -> all.get(i) != i).count())
                .as("items in a wrong place")
                .isZero();
        assertThat(all.size()).isEqualTo(ITEMS);
    }

    @Test
    void inTurn_cancelledWhileAnItemIsEmitted_doesNotDiscardThatItem() {
        List<Integer> discarded = new ArrayList<>();

        StepVerifier.create(Flux.just(1, 2)
                        .hide()
                        .transform(inTurn(item -> Mono.just(-item)))
                        .take(1)
                        .doOnDiscard(Integer.class, discarded::add))
                .expectNext(-1)
                .verifyComplete();

        assertThat(discarded).doesNotContain(-1);
    }
}
