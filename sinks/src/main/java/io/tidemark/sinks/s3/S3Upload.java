package io.tidemark.sinks.s3;

import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.upload.Part;
import io.tidemark.sinks.upload.UploadRequests;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/** The requests that upload one object to S3. */
record S3Upload(S3Requests requests, BucketRequests bucket, ObjectName name) implements UploadRequests<CompletedPart> {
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
        return requests.put(name, part);
    }

    @Override
    public Mono<String> begin() {
        return requests.createUpload(name);
    }

    @Override
    public Mono<CompletedPart> part(Mono<String> upload, Part part, Position position) {
        return upload.flatMap(id -> requests.uploadPart(name, id, position.number(), part));
    }

    @Override
    public Mono<PutOutcome> complete(String upload, List<CompletedPart> receipts) {
        return requests.completeUpload(name, upload, receipts)
                // The name is taken, so nobody needs these parts.
                .flatMap(outcome -> outcome == PutOutcome.CREATED
                        ? Mono.just(outcome)
                        : abort(upload).onErrorComplete().thenReturn(outcome));
    }

    @Override
    public Mono<Void> abort(String upload) {
        return bucket.abortUpload(requests.key(name), upload);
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
            case FAILED -> requests.head(name).hasElement().flatMap(made -> made ? Mono.empty() : abort(upload));
            case UNKNOWN -> Mono.empty();
        };
    }
}
