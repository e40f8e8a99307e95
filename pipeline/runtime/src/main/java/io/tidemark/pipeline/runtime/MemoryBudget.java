package io.tidemark.pipeline.runtime;

import io.tidemark.pipeline.base.config.Limits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * The memory that the buffers of all operations of a process may take together. Necessary work waits until there is room, in
 * the order in which it has asked. Work ahead of time takes what is free, or is left out. May be used from any thread.
 */
public final class MemoryBudget {
    private static final long LEAST_PARTS_OF_WAL = 48L << 20;

    private final long total;
    private final Deque<Lease> waiting = new ArrayDeque<>();
    private long free;

    /** A part of the memory, until it is closed. Closing it again has no effect. */
    public final class Lease implements AutoCloseable {
        private final long bytes;
        private final Sinks.Empty<Void> turn = Sinks.empty();
        private boolean taken;
        private boolean closed;

        private Lease(long bytes) {
            this.bytes = bytes;
        }

        public long bytes() {
            return bytes;
        }

        /** Returns the memory. A lease that still waits for memory is taken out of the queue. */
        @Override
        public void close() {
            synchronized (MemoryBudget.this) {
                if (closed) {
                    return;
                }
                closed = true;
                if (taken) {
                    free += bytes;
                } else {
                    waiting.remove(this);
                }
            }
            grant();
        }
    }

    public MemoryBudget(long total) {
        this.total = total;
        this.free = total;
    }

    /** Returns the memory for buffers: as much as is configured, but not more than the machine or the control group has. */
    public static long bytesWithin(Limits limits) {
        return Math.min(limits.memoryBytes(), BufferMemory.here());
    }

    /** Returns the memory for the parts of a command's uploads, in all buckets together. A backup leaves this share free. */
    public static long partsOfCommand(long budget) {
        return budget / 16 * 3;
    }

    /** Returns the memory for the parts of uploads of WAL, in all buckets together. They are on the heap, of which they take half of a budget. */
    public static long partsOfWal(long budget) {
        return Math.max(LEAST_PARTS_OF_WAL, budget / 2);
    }

    public long total() {
        return total;
    }

    public synchronized long free() {
        return free;
    }

    /**
     * Does necessary work as soon as there is room for it. If it asks for more than the whole budget, it gets the whole budget.
     */
    public <T> Mono<T> with(long bytes, Supplier<Mono<T>> work) {
        return Mono.using(
                () -> queued(Math.min(bytes, total)),
                lease -> lease.turn.asMono().then(Mono.defer(work)),
                Lease::close);
    }

    private Lease queued(long bytes) {
        Lease lease = new Lease(bytes);
        synchronized (this) {
            waiting.add(lease);
        }
        grant();
        return lease;
    }

    /** Takes memory for work ahead of time. Empty if there is no room now, or if other work is waiting. */
    public synchronized Optional<Lease> tryTake(long bytes) {
        if (!waiting.isEmpty() || bytes > free) {
            return Optional.empty();
        }
        Lease lease = new Lease(bytes);
        take(lease);
        return Optional.of(lease);
    }

    private void take(Lease lease) {
        lease.taken = true;
        free -= lease.bytes;
    }

    private void grant() {
        List<Lease> granted = new ArrayList<>();
        synchronized (this) {
            while (!waiting.isEmpty() && waiting.peek().bytes <= free) {
                Lease next = waiting.remove();
                take(next);
                granted.add(next);
            }
        }
        granted.forEach(next -> {
            var unused = next.turn.tryEmitEmpty();
        });
    }
}
