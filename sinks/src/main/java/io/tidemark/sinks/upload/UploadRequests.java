package io.tidemark.sinks.upload;

import io.tidemark.sinks.PutOutcome;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The requests by which one kind of store receives one object. {@link Upload} decides when they are sent.
 *
 * @param <R> the store's receipt for a part
 */
public interface UploadRequests<R> {
    /** Returns how many parts may wait for their answers at once. With 1, the store receives them in their order. */
    int mostInFlight();

    /** Stores the whole object with one request, unless its name is taken. */
    Mono<PutOutcome> whole(Part part);

    /** Begins an upload in parts, and returns its identifier. */
    Mono<String> begin();

    /** Sends a part. Called once for each part, in their order; the result is subscribed again for each attempt. */
    Mono<R> part(Mono<String> upload, Part part, Position position);

    /** Makes the object of all parts, unless its name is taken. */
    Mono<PutOutcome> complete(String upload, List<R> receipts);

    /** Deletes the parts of an upload whose completion has not been requested. */
    Mono<Void> abort(String upload);

    /**
     * Deletes the parts of an upload whose completion has been requested, if that can do no harm.
     *
     * @param why null for a cancel
     */
    default Mono<Void> abortCompleting(String upload, @Nullable Throwable why) {
        return abort(upload);
    }

    /**
     * Where a part is in its object.
     *
     * @param number counted from 1
     */
    record Position(int number, long offset, boolean last) {}
}
