package io.tidemark.sinks.upload;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The memory for the {@link Part}s of uploads. Its size does not depend on the number and length of the objects. An upload
 * waits for its turn if there is no room, and pages are reused. Any thread may use it.
 */
public final class PartMemory {
    /** Enough for a part of the usual size on each connection of a bucket. */
    private static final long MOST_BYTES = 2L << 30;

    /** Enough for two parts of the greatest size. */
    public static final long BYTES = 64L << 20;

    static final int PAGE_BYTES = 256 << 10;

    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private final Deque<byte[]> pages = new ArrayDeque<>();
    private final long total;
    private long free;

    /** @param bytes for all parts together. A part that is longer than this is made when no other one exists */
    public PartMemory(long bytes) {
        this.total = bytes;
        this.free = bytes;
    }

    /** Returns how much each of several buckets gets of some memory. */
    public static long share(long bytes, int buckets) {
        return Math.min(bytes, MOST_BYTES) / Math.max(1, buckets);
    }

    /** Receives a part once there is room for it. */
    interface Receiver {
        /** Called once, on the thread that asked or on one that has released memory. */
        void receive(Part part);
    }

    /** Requests a part with room for this many bytes. Requests are served in their order. */
    void request(int bytes, Receiver receiver) {
        synchronized (this) {
            waiting.add(new Waiting(bytes, receiver));
        }
        grant();
    }

    synchronized byte[] page() {
        byte[] page = pages.poll();
        return page == null ? new byte[PAGE_BYTES] : page;
    }

    void giveBack(int bytes, List<byte[]> used) {
        synchronized (this) {
            free += bytes;
            pages.addAll(used);
        }
        grant();
    }

    /** Returns how many bytes are free. */
    public synchronized long free() {
        return free;
    }

    private void grant() {
        List<Waiting> granted = new ArrayList<>();
        synchronized (this) {
            while (!waiting.isEmpty() && (waiting.peek().bytes <= free || free == total)) {
                Waiting next = waiting.remove();
                free -= next.bytes;
                granted.add(next);
            }
        }
        granted.forEach(next -> next.receiver.receive(new Part(this, next.bytes)));
    }

    private record Waiting(int bytes, Receiver receiver) {}
}
