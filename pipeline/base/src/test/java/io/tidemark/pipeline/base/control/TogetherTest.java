package io.tidemark.pipeline.base.control;

import static io.tidemark.pipeline.base.control.Together.alongside;
import static io.tidemark.pipeline.base.control.Together.together;

import java.util.List;
import org.junit.jupiter.api.Test;
import reactor.test.StepVerifier;
import reactor.test.publisher.TestPublisher;

final class TogetherTest {
    private final TestPublisher<String> first = TestPublisher.create();
    private final TestPublisher<String> second = TestPublisher.create();
    private final TestPublisher<String> third = TestPublisher.create();

    @Test
    void values_comeInTheOrderOfTheSteps() {
        StepVerifier.create(together(List.of(first.mono(), second.mono(), third.mono())))
                .then(() -> third.emit("c"))
                .then(second::complete)
                .then(() -> first.emit("a"))
                .expectNext("a", "c")
                .verifyComplete();
    }

    @Test
    void failureOfAnEarlierStep_winsOverAQuickerOne() {
        StepVerifier.create(alongside(first.mono(), second.mono()))
                .then(() -> second.error(new IllegalStateException("quick")))
                .then(() -> first.error(new IllegalStateException("slow")))
                .verifyErrorMessage("slow");
    }

    @Test
    void failure_cancelsOnlyLaterSteps() {
        StepVerifier.create(together(first.mono(), second.mono(), third.mono()))
                .then(() -> second.error(new IllegalStateException("refused")))
                .then(() -> first.assertNotCancelled().complete())
                .verifyErrorMessage("refused");
        third.assertCancelled();
    }
}
