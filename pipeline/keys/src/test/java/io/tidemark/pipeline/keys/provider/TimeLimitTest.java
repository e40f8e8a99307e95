package io.tidemark.pipeline.keys.provider;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.SecretBytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.test.publisher.TestPublisher;
import reactor.test.scheduler.VirtualTimeScheduler;

final class TimeLimitTest {
    private static final Duration LIMIT = Duration.ofSeconds(10);

    private final VirtualTimeScheduler clock = VirtualTimeScheduler.create();
    private final List<Object> told = new ArrayList<>();
    private final List<SecretBytes> closed = new ArrayList<>();
    private final SecretBytes key = SecretBytes.copyOf(new byte[32]);

    /** A server whose answer arrives although the request was cancelled. */
    private final TestPublisher<SecretBytes> server =
            TestPublisher.createNoncompliant(TestPublisher.Violation.CLEANUP_ON_TERMINATE);

    private Disposable ask() {
        return new TimeLimit(LIMIT, clock)
                .on(Mono.fromDirect(server), closed::add)
                .subscribe(told::add, told::add);
    }

    @Test
    void aKeyInTime_isGiven_andNotClosed() {
        Disposable asked = ask();

        server.emit(key);
        clock.advanceTimeBy(LIMIT);
        asked.dispose();

        assertThat(told).containsExactly(key);
        assertThat(closed).isEmpty();
    }

    @Test
    void aKeyThatArrivesWhileTheTimeRunsOut_isClosed() {
        Disposable asked = ask();

        clock.advanceTimeBy(LIMIT);
        server.next(key);

        assertThat(told).singleElement().isInstanceOf(TimeoutException.class);
        assertThat(closed).containsExactly(key);
        asked.dispose();
    }

    @Test
    void aKeyThatArrivesAfterACancel_isClosed() {
        ask().dispose();

        server.next(key);

        assertThat(told).isEmpty();
        assertThat(closed).containsExactly(key);
    }
}
