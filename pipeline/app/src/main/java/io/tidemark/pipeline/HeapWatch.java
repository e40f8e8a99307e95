package io.tidemark.pipeline;

import java.util.function.LongSupplier;

/**
 * Collects garbage before it takes much memory. Java's serial collector leaves old objects alone until the heap is full, and the heap
 * may be a quarter of the host's memory. A long backup or restore would take that memory from the database.
 */
final class HeapWatch {
    /** The launcher sets this where it has limited the young generation, and nobody has limited the heap. */
    private static final String WANTED = "tidemark.launcher.watch-heap";

    /** How much garbage may always lie in the heap. It is more than the young generation holds. */
    private static final long GARBAGE_BYTES = 96L << 20;

    private final LongSupplier usedBytes;
    private final Runnable collect;
    private long liveBytes;

    HeapWatch(LongSupplier usedBytes, Runnable collect) {
        this.usedBytes = usedBytes;
        this.collect = collect;
    }

    /** Returns what this process must run regularly. */
    static Runnable ofThisProcess() {
        if (!Boolean.getBoolean(WANTED)) {
            return () -> {};
        }
        Runtime java = Runtime.getRuntime();
        return new HeapWatch(() -> java.totalMemory() - java.freeMemory(), System::gc)::look;
    }

    /** A collection takes longer with more live objects, so a heap that has many may also have more garbage. */
    void look() {
        if (usedBytes.getAsLong() > liveBytes + Math.max(GARBAGE_BYTES, liveBytes)) {
            collect.run();
            liveBytes = usedBytes.getAsLong();
        }
    }
}
