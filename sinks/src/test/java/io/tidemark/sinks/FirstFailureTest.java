package io.tidemark.sinks;

import static io.tidemark.sinks.InTurn.inTurn;
import static io.tidemark.sinks.InTurn.inTurnDelayError;
import static io.tidemark.sinks.SideBySide.sideBySide;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.reactivestreams.Subscription;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Two requests fail at the same moment, as they do when a store goes away. The caller must still see what kind of failure it is. */
final class FirstFailureTest {
    private final StoreUnavailable first = new StoreUnavailable("no route", null);
    private final StoreUnavailable second = new StoreUnavailable("connection reset", null);
    private final Sinks.One<String> answered = Sinks.one();
    private final Sinks.One<String> failsFirst = Sinks.one();
    private final Sinks.One<String> failsSecond = Sinks.one();
    private final Flux<Mono<String>> requests = Flux.just(answered.asMono(), failsFirst.asMono(), failsSecond.asMono());
    private final List<Throwable> seen = new ArrayList<>();

    @Test
    void sideBySide_withTwoFailuresAtOnce_signalsTheFirst() {
        failWhileAResultIsPassedOn(requests.transform(sideBySide(request -> request, 3)));

        assertThat(seen).containsExactly(first);
    }

    @Test
    void sideBySideInOrder_withTwoFailuresAtOnce_signalsTheFirst() {
        failWhileAResultIsPassedOn(requests.transform(sideBySideInOrder(request -> request, 3)));

        assertThat(seen).containsExactly(first);
    }

    /** The operator cancels its source before it signals, and the source fails at that moment. */
    @Test
    void inTurn_whoseSourceFailsWithAnItem_signalsTheFirst() {
        Flux<Mono<String>> failing = Flux.from(subscriber -> {
            subscriber.onSubscribe(new Subscription() {
                @Override
                public void request(long count) {}

                @Override
                public void cancel() {
                    subscriber.onError(second);
                }
            });
            subscriber.onNext(Mono.error(first));
        });

        var unused = failing.transform(inTurn(request -> request, 1)).subscribe(result -> {}, seen::add);

        assertThat(seen).containsExactly(first);
    }

    @Test
    void inTurnDelayError_withTwoFailures_signalsTheFirst() {
        var unused = Flux.just(first, second)
                .transform(inTurnDelayError(Mono::error, 1))
                .subscribe(result -> {}, seen::add);

        assertThat(seen).containsExactly(first);
    }

    @Test
    void failuresThatWereJoinedTwice_giveTheFirst_andOthersStayAsTheyAre() {
        assertThat(FirstFailure.of(Exceptions.multiple(Exceptions.multiple(first, second), second)))
                .isSameAs(first);

        second.addSuppressed(first);
        assertThat(FirstFailure.of(second)).isSameAs(second);
    }

    /** An operator signals no failure while it passes on a result, so both failures are there when it looks. */
    private void failWhileAResultIsPassedOn(Flux<String> results) {
        var unused = results.subscribe(
                result -> {
                    failsFirst.tryEmitError(first).orThrow();
                    failsSecond.tryEmitError(second).orThrow();
                },
                seen::add);
        answered.tryEmitValue("answer").orThrow();
    }
}
