package io.tidemark.pipeline.keys;

import reactor.core.publisher.Mono;

/**
 * What this host remembers about each repository: the highest generation of the keyset that it has used there. Without it,
 * somebody who can change the repository could make this host encrypt with an old key again. It also saves listings. If the
 * memory is lost, nothing else is lost, so its methods never fail.
 *
 * <p>A repository is identified by its place in the configuration and not by its marker, because anybody who can write there
 * can replace the marker. Each repository has a memory of its own, because an optional one may get a new generation later than
 * the others.
 */
public interface GenerationMemory {
    /**
     * The remembered facts.
     *
     * @param highest the highest generation that was used; 0 if none is known
     * @param listedLately whether a listing in the last {@link #LISTING_COUNTS_HOURS} hours has shown that no higher generation
     *     is valid
     */
    record Recollection(int highest, boolean listedLately) {
        static final Recollection NOTHING = new Recollection(0, /* listedLately= */ false);
    }

    /**
     * How long a listing makes further ones unnecessary. Without a listing, only the next number is checked. Numbers can have
     * gaps, so this check may overlook a new generation, but not for longer than this.
     */
    int LISTING_COUNTS_HOURS = 24;

    /** Returns what is remembered about the cluster's repository at that location. */
    Mono<Recollection> recall(String cluster, String location);

    /** Remembers the result of a listing. The generation is kept unless a higher one is known. */
    Mono<Void> remember(String cluster, String location, int generation);
}
