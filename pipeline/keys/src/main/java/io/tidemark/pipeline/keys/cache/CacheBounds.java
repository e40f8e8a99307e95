package io.tidemark.pipeline.keys.cache;

import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The limits of a {@link CachingKeyProvider}.
 *
 * @param lifetime how long a key is used without asking its provider again; more than 0
 * @param staleFor how long a key is used after its lifetime if the provider cannot be reached; null for no limit
 * @param keys the highest number of keys. If there are more, the one that was not used for the longest time is removed
 */
public record CacheBounds(Duration lifetime, @Nullable Duration staleFor, int keys) {
    private static final double AHEAD_FROM = 0.7;
    private static final double AHEAD_TO = 0.9;
    private static final int PAUSES_PER_LIFETIME = 10;
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

    public CacheBounds {
        if (lifetime.isNegative() || lifetime.isZero() || staleFor != null && staleFor.isNegative() || keys < 1) {
            throw new IllegalArgumentException("cache of " + keys + " keys for " + lifetime + " and " + staleFor);
        }
    }

    /**
     * Returns when a key that is in use is fetched again. The time is random, so that many hosts do not ask at the same moment.
     */
    Duration refreshAfter(RandomGenerator jitter) {
        return part(lifetime, jitter.nextDouble(AHEAD_FROM, AHEAD_TO));
    }

    /** Returns when a provider that did not answer is asked again. */
    Duration pause(RandomGenerator jitter) {
        Duration tenth = Duration.ofNanos(lifetime.toNanos() / PAUSES_PER_LIFETIME);
        Duration most = tenth.compareTo(LONGEST_PAUSE) < 0 ? tenth : LONGEST_PAUSE;
        return part(most, jitter.nextDouble(AHEAD_FROM, 1));
    }

    /** Returns how long a key is kept after the provider has given it; empty for no limit. */
    Optional<Duration> untilForgotten() {
        return Optional.ofNullable(staleFor).map(lifetime::plus);
    }

    private static Duration part(Duration whole, double fraction) {
        return Duration.ofNanos((long) (whole.toNanos() * fraction));
    }
}
