package io.tidemark.pipeline.archive;

import io.netty.buffer.ByteBuf;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.repository.stage.DurableFile.Admission;
import io.tidemark.pipeline.repository.stage.HeldFile;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A segment that was fetched before PostgreSQL asked for it: in memory in plain, or in an {@link AheadFile}. {@link WalFetcher#deliver} puts it
 * where PostgreSQL wants it. Close it if it is not delivered.
 */
public final class HeldSegment implements AutoCloseable {
    private final FoundFile found;
    private final @Nullable AheadFile written;
    private final Runnable release;

    private HeldSegment(
            FoundFile origin, Supplier<Flux<ByteBuf>> plaintext, @Nullable AheadFile written, Runnable release) {
        this.written = written;
        this.release = release;
        this.found = new FoundFile(
                origin.repository(),
                origin.object(),
                plaintext,
                Mono.error(() -> new IllegalStateException("no history is kept of a segment that was fetched ahead")));
    }

    /** Returns whether the segment waits in a file, and so takes no memory. */
    public boolean isWritten() {
        return written != null;
    }

    String repository() {
        return found.repository();
    }

    /** Completes when the segment is at the request's destination. Subscribe on the scheduler for files. */
    Mono<Void> deliver(Delivery delivery, FetchRequest request, Admission admission) {
        return written == null
                ? delivery.write(found, request, admission)
                : delivery.rename(written, found, request, admission);
    }

    @Override
    public void close() {
        release.run();
    }

    /**
     * Receives one segment from a repository. Closing it releases the segment, unless {@link #held} has given it
     * away.
     */
    static final class Receiver implements AutoCloseable {
        private @Nullable HeldSegment held;
        private boolean closed;

        Mono<Void> receive(FoundFile found) {
            return HeldFile.of(found.plaintext().get())
                    .doOnNext(content -> keep(new HeldSegment(found, content::give, null, content::close)))
                    .then();
        }

        /** @param file given; it is closed unless {@code writing} completes */
        Mono<Void> receive(FoundFile found, AheadFile file, Mono<Void> writing) {
            return writing.then(
                            Mono.<Void>fromRunnable(() -> keep(new HeldSegment(found, Flux::empty, file, file::close))))
                    .doOnError(failure -> file.close())
                    .doOnCancel(file::close);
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
