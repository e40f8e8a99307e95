package io.tidemark.sinks.s3;

import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.upload.Part;
import io.tidemark.sinks.upload.UploadRequests;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/**
 * The requests that upload one object to S3.
 *
 * @param claim null unless the name must be claimed
 */
record S3Upload(
        PutRequests puts, BucketRequests bucket, @Nullable NameClaim claim, ObjectName name)
        implements UploadRequests<CompletedPart> {
    private static final int MOST_IN_FLIGHT = 4;

    /** Returns a part as a request body, which the client may read several times. */
    static AsyncRequestBody body(Part part) {
        ByteBuffer[] all = part.buffers().toArray(ByteBuffer[]::new);
        return all.length == 0 ? AsyncRequestBody.empty() : AsyncRequestBody.fromRemainingByteBuffersUnsafe(all);
    }

    @Override
    public int mostInFlight() {
        return MOST_IN_FLIGHT;
    }

    @Override
    public Mono<PutOutcome> whole(Part part) {
        return made(puts.put(name, part));
    }

    @Override
    public Mono<String> begin() {
        return puts.createUpload(name);
    }

    @Override
    public Mono<CompletedPart> part(Mono<String> upload, Part part, Position position) {
        return upload.flatMap(id -> puts.uploadPart(name, id, position.number(), part));
    }

    @Override
    public Mono<PutOutcome> complete(String upload, List<CompletedPart> receipts) {
        return Mono.defer(() -> {
            AtomicBoolean isSent = new AtomicBoolean();
            AtomicBoolean isMade = new AtomicBoolean();
            Mono<Void> aborted = abort(upload).onErrorComplete();
            return made(puts.completeUpload(name, upload, receipts)
                            .doFirst(() -> isSent.set(true))
                            .doOnNext(tag -> isMade.set(true)))
                    // Nobody needs these parts if the name was taken, or could not be claimed.
                    .flatMap(outcome -> isMade.get() ? Mono.just(outcome) : aborted.thenReturn(outcome))
                    .onErrorResume(error -> !isSent.get(), error -> aborted.then(Mono.error(error)));
        });
    }

    private Mono<PutOutcome> made(Mono<String> write) {
        return claim == null
                ? write.map(tag -> PutOutcome.CREATED).defaultIfEmpty(PutOutcome.PRESENT)
                : claim.around(name, write);
    }

    @Override
    public Mono<Void> abort(String upload) {
        return bucket.abortUpload(puts.requests().key(name), upload);
    }

    /**
     * Aborts only if the store certainly has not made the object. Ceph and some other stores would delete the parts of an object that they
     * have made or are still making, and the object could not be read. If it is not clear, the upload stays, and {@link S3Store#leftovers}
     * finds it later.
     */
    @Override
    public Mono<Void> abortCompleting(String upload, @Nullable Throwable why) {
        return switch (S3Failure.completion(why)) {
            case REFUSED -> abort(upload);
            case FAILED -> puts.requests().head(name).hasElement().flatMap(made -> made ? Mono.empty() : abort(upload));
            case UNKNOWN -> Mono.empty();
        };
    }
}
