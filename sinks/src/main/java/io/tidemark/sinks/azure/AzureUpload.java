package io.tidemark.sinks.azure;

import com.azure.storage.blob.models.AccessTier;
import com.azure.storage.blob.models.BlobRequestConditions;
import com.azure.storage.blob.specialized.BlockBlobAsyncClient;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.upload.Part;
import io.tidemark.sinks.upload.UploadRequests;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * The requests that upload one block blob. The service checks each request's bytes against their MD5.
 *
 * <p>All writers of one name share its uncommitted blocks. So the identifiers of blocks begin with a random value of this upload: otherwise
 * one writer could commit the blocks of another. They all have the same length, as the service demands. Source: "Put Block", "Put Block List".
 *
 * @param id random, 32 characters
 * @param files computes the digests
 */
record AzureUpload(
        BlockBlobAsyncClient blob, String where, @Nullable AccessTier tier, String id, Scheduler files)
        implements UploadRequests<String> {
    private static final int MOST_IN_FLIGHT = 4;

    @Override
    public int mostInFlight() {
        return MOST_IN_FLIGHT;
    }

    @Override
    public Mono<PutOutcome> whole(Part part) {
        List<ByteBuffer> bytes = part.buffers();
        return outcome(
                "Put Blob",
                md5(bytes)
                        .flatMap(md5 ->
                                blob.uploadWithResponse(views(bytes), part.size(), null, null, tier, md5, ifAbsent())));
    }

    @Override
    public Mono<String> begin() {
        return Mono.just(id);
    }

    @Override
    public Mono<String> part(Mono<String> upload, Part part, Position position) {
        List<ByteBuffer> bytes = part.buffers();
        String block = Base64.getEncoder()
                .encodeToString(String.format(Locale.ROOT, "%s-%06d", id, position.number())
                        .getBytes(StandardCharsets.US_ASCII));
        return md5(bytes)
                .flatMap(md5 -> blob.stageBlockWithResponse(block, views(bytes), part.size(), md5, null))
                .thenReturn(block)
                .onErrorMap(error -> AzureFailure.of("Put Block " + where, error));
    }

    @Override
    public Mono<PutOutcome> complete(String upload, List<String> blocks) {
        return outcome(
                "Put Block List",
                Mono.defer(() -> blob.commitBlockListWithResponse(blocks, null, null, tier, ifAbsent())));
    }

    /** There is no request for this. The service deletes uncommitted blocks after a week. */
    @Override
    public Mono<Void> abort(String upload) {
        return Mono.empty();
    }

    private Mono<PutOutcome> outcome(String request, Mono<?> answer) {
        return answer.thenReturn(PutOutcome.CREATED).onErrorResume(error -> switch (AzureFailure.code(error)) {
            case "BlobAlreadyExists", "ConditionNotMet" -> Mono.just(PutOutcome.PRESENT);
            default -> Mono.error(AzureFailure.of(request + " " + where, error));
        });
    }

    private static BlobRequestConditions ifAbsent() {
        return new BlobRequestConditions().setIfNoneMatch("*");
    }

    private static Flux<ByteBuffer> views(List<ByteBuffer> bytes) {
        return Flux.fromIterable(bytes).map(ByteBuffer::duplicate);
    }

    private Mono<byte[]> md5(List<ByteBuffer> bytes) {
        return Mono.fromCallable(() -> {
                    MessageDigest digest = MessageDigest.getInstance("MD5");
                    bytes.forEach(buffer -> digest.update(buffer.duplicate()));
                    return digest.digest();
                })
                .subscribeOn(files);
    }
}
