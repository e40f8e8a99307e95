package io.tidemark.pipeline.daemon.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.test.publisher.PublisherProbe;

/** If a repository hangs or fails, only its own figures may suffer. */
final class SurveyTest {
    private final TestClock clock = new TestClock();
    private final Queue<Mono<String>> answers = new ArrayDeque<>();
    private final Survey<String> survey = new Survey<>(Mono.defer(answers::remove), Duration.ofMinutes(5), clock);

    static final class TestClock extends Clock {
        private Instant now = Standings.NOW;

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
        answers.add(Mono.error(new IllegalStateException("store away")));

        survey.askIfDue();
        clock.pass(Duration.ofMinutes(5));
        survey.askIfDue();

        assertThat(survey.last()).isEqualTo(new Survey.Answer<>("first", Standings.NOW, "store away"));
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
