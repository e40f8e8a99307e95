package io.tidemark.pipeline.daemon.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

/** An alert fires when a token is about to expire, so the figure must follow each renewal. */
final class HostMetricsTest {
    @Test
    void tokenOfOneHour_thatIsRenewed_neverSeemsToExpire() {
        SurveyTest.TestClock clock = new SurveyTest.TestClock();
        HostMetrics metrics = new HostMetrics(HostMetrics.Range.EVERYTHING, clock, Schedulers.immediate());
        metrics.watchTokens(Flux.defer(
                () -> Flux.just(Standing.Expiry.token("vault", clock.instant().plus(Duration.ofHours(1))))));

        for (int look = 0; look < 240; look++) {
            metrics.look();
            assertThat(metrics.now().expiries())
                    .singleElement()
                    .satisfies(token ->
                            assertThat(token.until()).isAfter(clock.instant().plus(Duration.ofMinutes(58))));
            clock.pass(Duration.ofSeconds(30));
        }
    }
}
