package io.tidemark.pipeline.keys;

import java.time.Duration;
import java.time.Instant;
import reactor.core.publisher.Mono;

/**
 * Remembers which optional repositories did not answer in time. A new process archives each segment. If each of them waited for
 * such a repository, pg_wal would fill. If the memory is lost, only that time is lost, so its methods never fail.
 */
public interface RepositoryOutages {
    /** How long a repository is not used after its first failure. Each further failure doubles the pause. */
    Duration FIRST_PAUSE = Duration.ofMinutes(1);

    /** How often the pause is doubled. So a repository that is back is used again after at most 16 minutes. */
    int MOST_DOUBLINGS = 4;

    /**
     * Returns until when a repository is not used; empty if it should be tried.
     *
     * @param place the repository's place in the configuration. If that changes, the repository is tried at once
     */
    Mono<Instant> pausedUntil(String place);

    /**
     * Remembers that a repository did not answer in time. During a pause this changes nothing. Returns when the pause ends;
     * empty if that cannot be remembered.
     */
    Mono<Instant> failed(String place);

    /** Remembers that a repository has answered. Returns whether it had failed before. */
    Mono<Boolean> answered(String place);
}
