package io.tidemark.pipeline.archive;

import io.tidemark.pipeline.repository.stage.HeldFile;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * A segment that was fetched before PostgreSQL asked for it: in memory, in plain. {@link WalFetcher#deliver} writes it to
 * pg_wal. Close it if it is not delivered.
 */
public final class HeldSegment implements AutoCloseable {
    private final FoundFile found;
    private final HeldFile content;

    private HeldSegment(FoundFile origin, HeldFile content) {
        this.content = content;
        this.found = new FoundFile(
                origin.repository(),
                origin.object(),
                content::give,
                Mono.error(() -> new IllegalStateException("no history is kept of a segment in memory")));
    }

    FoundFile found() {
        return found;
    }

    @Override
    public void close() {
        content.close();
    }

    /**
     * Receives one segment from a repository into memory. Closing it releases the segment, unless {@link #held} has given it
     * away.
     */
    static final class Receiver implements AutoCloseable {
        private @Nullable HeldSegment held;
        private boolean closed;

        Mono<Void> receive(FoundFile found) {
            return HeldFile.of(found.plaintext().get())
                    .doOnNext(content -> keep(new HeldSegment(found, content)))
                    .then();
        }

        /** A cancellation may close this while the last bytes arrive on another thread. */
        private synchronized void keep(HeldSegment whole) {
            if (closed) {
                whole.close();
            } else {
                held = whole;
            }
        }

        /** Returns the segment, given; empty if none was received. */
        Mono<HeldSegment> held() {
            return Mono.fromSupplier(this::take);
        }

        private synchronized @Nullable HeldSegment take() {
            HeldSegment taken = held;
            held = null;
            return taken;
        }

        @Override
        public synchronized void close() {
            closed = true;
            HeldSegment left = take();
            if (left != null) {
                left.close();
            }
        }
    }
}
