package io.tidemark.sinks.s3;

import static io.tidemark.sinks.s3.S3Requests.QUICK;
import static io.tidemark.sinks.s3.S3Requests.within;

import io.tidemark.sinks.s3.S3Failure.Request;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;

/**
 * The requests that list the objects below one root.
 *
 * @param pageKeys the longest page of a listing; null for the store's own limit
 */
record ObjectListing(
        S3AsyncClient client,
        String bucket,
        S3Requests requests,
        @Nullable Integer pageKeys) {

    ObjectListing withPagesOf(int keys) {
        return new ObjectListing(client, bucket, requests, keys);
    }

    /**
     * Completes if the bucket exists and the keys below the root may be listed. HeadBucket would not do: policies that allow
     * listings only below a prefix refuse it.
     */
    Mono<Void> requireBucket() {
        return page(requests.root(), null, null, 1).then();
    }

    /** Returns whether the bucket has a key. Of all keys that begin with it, it is listed first. Pages before that may be empty. */
    Mono<Boolean> has(String key) {
        return page(key, null, null, 1)
                .expand(page -> page.contents().isEmpty() && page.isTruncated()
                        ? page(key, null, page.nextContinuationToken(), 1)
                        : Mono.empty())
                .concatMapIterable(ListObjectsV2Response::contents, 1)
                .any(object -> object.key().equals(key));
    }

    /**
     * Returns the first page of a listing.
     *
     * @param prefix of whole keys, as in the following methods
     * @param after the key after which the listing begins
     */
    Mono<ListObjectsV2Response> first(String prefix, String after) {
        // Garage returns wrong keys if the listing is told to begin before its prefix.
        return page(prefix, after.compareTo(prefix) <= 0 ? null : after, null, pageKeys);
    }

    Mono<ListObjectsV2Response> next(String prefix, String token) {
        return page(prefix, null, token, pageKeys);
    }

    Mono<ListObjectsV2Response> oneAfter(String prefix, String after) {
        return page(prefix, after, null, 1);
    }

    /** Returns a page of the objects and subdirectories of one directory. */
    Mono<ListObjectsV2Response> level(String prefix, @Nullable String token) {
        return page(
                prefix,
                request -> request.delimiter("/").continuationToken(token).maxKeys(pageKeys));
    }

    /** @param most the longest page; null for the store's own limit */
    private Mono<ListObjectsV2Response> page(
            String prefix, @Nullable String after, @Nullable String token, @Nullable Integer most) {
        return page(
                prefix,
                request -> request.startAfter(after).continuationToken(token).maxKeys(most));
    }

    private Mono<ListObjectsV2Response> page(String prefix, Consumer<ListObjectsV2Request.Builder> details) {
        return requests.read(
                new Request("s3:ListBucket", requests.where(prefix)),
                () -> client.listObjectsV2(request -> request.bucket(bucket)
                        .prefix(prefix)
                        .applyMutation(details)
                        .requestPayer(requests.payer())
                        .overrideConfiguration(within(QUICK))));
    }
}
