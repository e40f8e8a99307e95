package io.tidemark.sinks;

import java.time.Duration;

/**
 * What a store can do. Callers adapt to these values instead of asking which kind of store it is.
 *
 * @param durability what a stored object survives
 * @param concurrency up to how many operations at once make the work faster, at least 1
 * @param largestObjectBytes the length of the longest object that can be stored
 * @param retention how long the store locks a new object against deletion; zero if it does not lock
 */
public record StoreCapabilities(Durability durability, int concurrency, long largestObjectBytes, Duration retention) {

    public StoreCapabilities {
        if (concurrency < 1 || largestObjectBytes < 1 || retention.isNegative()) {
            throw new IllegalArgumentException("invalid capabilities: concurrency " + concurrency + ", largest object "
                    + largestObjectBytes + ", retention " + retention);
        }
    }

    /** For a store that does not lock objects. */
    public StoreCapabilities(Durability durability, int concurrency, long largestObjectBytes) {
        this(durability, concurrency, largestObjectBytes, Duration.ZERO);
    }

    /** What an object survives once its put has finished. */
    public enum Durability {
        /** Nothing but the current process can read it. Only for tests. */
        PROCESS,
        /** It survives a power failure of this host: file and directories are synchronised. */
        FSYNC,
        /** It survives what the storage service promises. */
        SERVICE
    }
}
