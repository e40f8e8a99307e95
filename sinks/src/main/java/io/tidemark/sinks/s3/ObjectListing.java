package io.tidemark.sinks.s3;

import static io.tidemark.sinks.s3.S3Requests.QUICK;
import static io.tidemark.sinks.s3.S3Requests.within;

import io.tidemark.sinks.s3.S3Failure.Request;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;

/** The requests that list the objects below one root. */
record ObjectListing(S3AsyncClient client, String bucket, S3Requests requests) {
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
     * @param after the name behind which the listing begins; empty for all
     */
    Mono<ListObjectsV2Response> first(String prefix, String after) {
        // Garage returns wrong keys if the listing is told to begin before its prefix.
        return page(
                requests.root() + prefix, after.compareTo(prefix) <= 0 ? null : requests.root() + after, null, null);
    }

    Mono<ListObjectsV2Response> next(String prefix, String token) {
        return page(requests.root() + prefix, null, token, null);
    }

    /** @param most the longest page; null for the store's own limit */
    private Mono<ListObjectsV2Response> page(
            String prefix, @Nullable String after, @Nullable String token, @Nullable Integer most) {
        return requests.read(
                new Request("s3:ListBucket", requests.where(prefix)),
                () -> client.listObjectsV2(request -> request.bucket(bucket)
                        .prefix(prefix)
                        .startAfter(after)
                        .continuationToken(token)
                        .maxKeys(most)
                        .requestPayer(requests.payer())
                        .overrideConfiguration(within(QUICK))));
    }
}
