package io.tidemark.pipeline.keys.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.KeyReference;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.test.scheduler.VirtualTimeScheduler;

/** A cache without a limit for outages, as the default has it. */
final class UnlimitedOutageTest {
    private static final KeyReference KEY = KeyReference.named(ScriptedKeyProvider.NAME);
    private static final Duration LIFETIME = Duration.ofMinutes(5);

    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final ScriptedKeyProvider behind = new ScriptedKeyProvider();
    private final CachingKeyProvider cache = cache();
    private final CachingKeyProvider next = cache();

    private CachingKeyProvider cache() {
        return new CachingKeyProvider(
                behind,
                new CacheBounds(LIFETIME, null, 3),
                new AdjustableClock(time),
                time,
                new SplittableRandom(1),
                EventLog.silent());
    }

    @BeforeEach
    void fetchOnce() {
        behind.keys.add(new byte[32]);
        assertThat(gives(cache)).isTrue();
    }

    @AfterEach
    void everyKeyIsWipedInTheEnd() {
        cache.close();
        next.close();
        assertThat(behind.allWiped()).isTrue();
        time.dispose();
    }

    /** Returns whether the key comes without a wait. */
    private static boolean gives(CachingKeyProvider provider) {
        return provider.fetch(KEY)
                .doOnNext(FetchedKey::close)
                .hasElement()
                .onErrorReturn(false)
                .toFuture()
                .getNow(false);
    }

    @Test
    void keyThatNobodyUses_lastsThroughAnOutage_andComesWhileTheNextAttemptHangs() {
        time.advanceTimeBy(Duration.ofDays(1));
        behind.failWith(KeysFailed.Reason.UNREACHABLE);
        time.advanceTimeBy(Duration.ofDays(8));
        behind.hold();
        time.advanceTimeBy(LIFETIME);

        assertThat(gives(cache)).isTrue();
    }

    @Test
    void keyThatTheServerDeniesAfterAnOutage_isWipedThoughNobodyUsesIt() {
        behind.failWith(KeysFailed.Reason.UNREACHABLE);
        time.advanceTimeBy(Duration.ofDays(1));
        behind.failWith(KeysFailed.Reason.DENIED);
        time.advanceTimeBy(LIFETIME);
        behind.failWith(KeysFailed.Reason.UNREACHABLE);

        assertThat(cache.hasKeys()).isFalse();
        assertThat(gives(cache)).isFalse();
    }

    @Test
    void nextCache_goesOnThroughTheOutage() {
        behind.failWith(KeysFailed.Reason.UNREACHABLE);
        next.takeOver(cache);
        cache.close();
        time.advanceTimeBy(Duration.ofDays(1));

        assertThat(gives(next)).isTrue();
    }

    @Test
    void nextCache_asksTheServerFirst() {
        behind.failWith(KeysFailed.Reason.DENIED);
        next.takeOver(cache);

        assertThat(gives(next)).isFalse();
    }
}
