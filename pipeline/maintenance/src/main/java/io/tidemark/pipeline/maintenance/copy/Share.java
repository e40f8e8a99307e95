package io.tidemark.pipeline.maintenance.copy;

import io.tidemark.sinks.ObjectName;

/**
 * The part of a copy or a verification that one of several runs does. The name of an object decides which run takes it.
 *
 * @param number from 1
 * @param of how many runs there are
 */
public record Share(int number, int of) {
    /** All of the work. */
    public static final Share WHOLE = new Share(1, 1);

    public Share {
        if (of < 1 || number < 1 || number > of) {
            throw new IllegalArgumentException("invalid shard: " + number + "/" + of);
        }
    }

    boolean isWhole() {
        return of == 1;
    }

    public boolean has(ObjectName name) {
        return Math.floorMod(name.value().hashCode(), of) == number - 1;
    }
}
