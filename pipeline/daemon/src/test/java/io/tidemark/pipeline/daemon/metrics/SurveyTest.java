package io.tidemark.pipeline.daemon.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.test.publisher.PublisherProbe;

/** If a repository hangs or fails, only its own figures may suffer. */
final class SurveyTest {
    private static final Mono<String> AWAY = Mono.error(() -> new IllegalStateException("store away"));
    private static final Mono<String> BACK = Mono.just("back");

    private final TestClock clock = new TestClock();
    private final Queue<Mono<String>> answers = new ArrayDeque<>();
    private final Survey<String> survey = new Survey<>(Mono.defer(answers::remove), Duration.ofMinutes(5), clock);

    @Test
    void askSooner_shortensThePause_butLessAfterASlowAnswer() {
        Sinks.One<String> slow = Sinks.one();
        answers.addAll(List.of(Mono.just("first"), slow.asMono(), BACK));
        survey.askIfDue();
        Runnable sooner = () -> survey.askSooner(Duration.ofMinutes(1), Duration.ofMinutes(8));

        clock.pass(Duration.ofSeconds(59));
        sooner.run();
        assertThat(answers).hasSize(2);
        clock.pass(Duration.ofSeconds(1));
        sooner.run();
        assertThat(answers).hasSize(1);

        clock.pass(Duration.ofMinutes(1));
        slow.emitValue("slow", Sinks.EmitFailureHandler.FAIL_FAST);
        clock.pass(Duration.ofMinutes(7));
        sooner.run();
        assertThat(survey.last().answer()).isEqualTo("slow");
        clock.pass(Duration.ofMinutes(1));
        sooner.run();
        assertThat(survey.last().answer()).isEqualTo("back");
    }

    static final class TestClock extends Clock {
        private volatile Instant now = Standings.NOW;

        void pass(Duration time) {
            now = now.plus(time);
        }

        @Override
        public Instant instant() {
            return now;
        }

        @Override
        public ZoneId getZone() {
            return ZoneOffset.UTC;
        }

        @Override
        public Clock withZone(ZoneId zone) {
            return this;
        }
    }

    @Test
    void answer_isKeptUntilTheNextOneIsDue() {
        answers.add(Mono.just("first"));
        answers.add(Mono.just("second"));

        survey.askIfDue();
        clock.pass(Duration.ofMinutes(4));
        survey.askIfDue();
        assertThat(survey.last()).isEqualTo(new Survey.Answer<>("first", Standings.NOW, null));

        clock.pass(Duration.ofMinutes(1));
        survey.askIfDue();
        assertThat(survey.last().answer()).isEqualTo("second");
    }

    @Test
    void failure_leavesTheLastAnswerWithItsAge() {
        answers.add(Mono.just("first"));
        answers.add(AWAY);

        survey.askIfDue();
        clock.pass(Duration.ofMinutes(5));
        survey.askIfDue();

        assertThat(survey.last()).isEqualTo(new Survey.Answer<>("first", Standings.NOW, "store away"));
    }

    /** The service may start before the network does. A bucket must not count as unreadable for minutes because of that. */
    @Test
    void failedQuestion_isRepeatedSoon_andThenLessOften() {
        assertThat(pausesBefore(AWAY, AWAY, AWAY, AWAY, AWAY, AWAY, AWAY, AWAY))
                .containsExactly(0, 10, 20, 40, 80, 160, 300, 300);
    }

    @Test
    void answerAfterFailures_endsTheProblem_andTheNextFailureIsRepeatedSoonAgain() {
        assertThat(pausesBefore(AWAY, AWAY, BACK, AWAY, BACK)).containsExactly(0, 10, 20, 300, 10);
        assertThat(survey.last().problem()).isNull();
    }

    /** Returns how many seconds have passed before the question that gets each of these results. */
    private List<Integer> pausesBefore(Mono<?>... results) {
        List<Integer> pauses = new ArrayList<>();
        for (Mono<?> result : results) {
            answers.add(result.cast(String.class));
            int seconds = 0;
            for (survey.askIfDue(); !answers.isEmpty() && seconds < 1000; survey.askIfDue()) {
                clock.pass(Duration.ofSeconds(1));
                seconds++;
            }
            pauses.add(seconds);
        }
        return pauses;
    }

    @Test
    void questionThatHangs_isNotAskedTwice_andIsReported() {
        Sinks.One<String> late = Sinks.one();
        answers.add(late.asMono());

        survey.askIfDue();
        clock.pass(Duration.ofHours(3));
        survey.askIfDue();
        assertThat(survey.last().problem()).isEqualTo("no answer for 10800 s");

        late.tryEmitValue("late").orThrow();
        assertThat(survey.last().answer()).isEqualTo("late");
        assertThat(survey.last().problem()).isNull();
    }

    /** Listing a million objects every five minutes would keep a repository busy, and cost money for a bucket. */
    @Test
    void questionWithASlowAnswer_isAskedLessOften() {
        Sinks.One<String> slow = Sinks.one();
        answers.add(slow.asMono());
        survey.askIfDue();
        clock.pass(Duration.ofMinutes(1));
        slow.tryEmitValue("slow").orThrow();

        clock.pass(Duration.ofMinutes(19));
        survey.askIfDue();
        assertThat(survey.last().answer()).isEqualTo("slow");

        answers.add(Mono.just("next"));
        clock.pass(Duration.ofMinutes(1));
        survey.askIfDue();
        assertThat(survey.last().answer()).isEqualTo("next");
    }

    /** The timer may still hold the surveys of a configuration whose clients are closed already. */
    @Test
    void stoppedSurvey_asksNoMore() {
        answers.add(Mono.just("too late"));

        survey.stop();
        survey.askIfDue();

        assertThat(answers).hasSize(1);
    }

    @Test
    void stopWhileTheQuestionBegins_cancelsIt() {
        PublisherProbe<String> hanging = PublisherProbe.of(Mono.never());
        answers.add(hanging.mono().doOnSubscribe(begun -> survey.stop()));

        survey.askIfDue();

        hanging.assertWasCancelled();
    }
}
