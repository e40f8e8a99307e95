package io.tidemark.sinks.s3;

import static io.tidemark.sinks.s3.S3Requests.QUICK;
import static io.tidemark.sinks.s3.S3Requests.within;

import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.LockRule;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.answer.UnprovenAnswer;
import io.tidemark.sinks.s3.S3Failure.Request;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.IntelligentTieringConfiguration;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.ListBucketIntelligentTieringConfigurationsResponse;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.ListPartsResponse;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Error;

/**
 * Requests about the bucket, not about one object: its lifecycle rules, and its unfinished uploads.
 *
 * <p>Source: Amazon S3 API Reference.
 */
final class BucketRequests {
    /** The ETag of an object that was uploaded in parts ends with the number of parts. */
    private static final Pattern IN_PARTS = Pattern.compile("-[0-9]+\"?$");

    private final S3AsyncClient client;
    private final String bucket;
    private final S3Requests requests;

    BucketRequests(S3AsyncClient client, String bucket, S3Requests requests) {
        this.client = client;
        this.bucket = bucket;
        this.requests = requests;
    }

    /**
     * Returns the unfinished uploads of all keys below the root. MinIO takes the prefix of this request for a whole key, and
     * finds nothing. Without a prefix, it returns those that it remembers of the whole bucket. So a second request without a
     * prefix follows if the first one finds nothing.
     */
    Flux<MultipartUpload> unfinished() {
        String root = requests.root();
        return uploads(root)
                .switchIfEmpty(uploads(null))
                .filter(upload -> upload.key().startsWith(root));
    }

    /** Returns the unfinished uploads of one key. MinIO finds all of these. */
    Flux<MultipartUpload> unfinished(String key) {
        return uploads(key).filter(upload -> upload.key().equals(key));
    }

    /**
     * Returns whether this upload may have been completed: there is an object with its key and length that was uploaded in
     * parts. Ceph and some other stores still list an upload after they have made its object. If that upload were aborted, they
     * would delete the parts of the object.
     */
    Mono<Boolean> mayHaveBecomeAnObject(MultipartUpload upload) {
        return requests.head(upload.key())
                .filter(object ->
                        IN_PARTS.matcher(String.valueOf(object.eTag())).find())
                .flatMap(object -> parts(upload, null)
                        .expand(page -> Boolean.TRUE.equals(page.isTruncated())
                                ? parts(upload, page.nextPartNumberMarker())
                                : Mono.empty())
                        .concatMapIterable(page -> page.parts(), 1)
                        .reduce(0L, (bytes, part) -> bytes + part.size())
                        .map(bytes -> bytes.equals(object.contentLength())))
                .defaultIfEmpty(false);
    }

    /**
     * Aborts a multipart upload. Does nothing if there is none. Some stores answer with another status than 204, and then the upload must be
     * gone when its parts are asked for.
     */
    Mono<Void> abortUpload(String key, String id) {
        MultipartUpload upload = MultipartUpload.builder().key(key).uploadId(id).build();
        return requests.call(
                        new Request("s3:AbortMultipartUpload", requests.where(key)),
                        () -> client.abortMultipartUpload(request -> request.bucket(bucket)
                                .key(key)
                                .uploadId(id)
                                .requestPayer(requests.payer())
                                .overrideConfiguration(within(QUICK))))
                .then()
                .onErrorComplete(BucketRequests::isGone)
                .onErrorResume(
                        UnprovenAnswer::hasCaused,
                        unproven -> parts(upload, null)
                                .onErrorMap(StoreException.class, unknown -> unproven)
                                .flatMap(still -> Mono.error(unproven)));
    }

    private static boolean isGone(Throwable error) {
        return S3Failure.hasCode(error, "NoSuchUpload", "NoSuchKey");
    }

    /** Returns a page of the upload's parts, or nothing if the upload is gone. */
    private Mono<ListPartsResponse> parts(MultipartUpload upload, @Nullable Integer marker) {
        return requests.read(
                        new Request("s3:ListMultipartUploadParts", requests.where(upload.key())),
                        () -> client.listParts(request -> request.bucket(bucket)
                                .key(upload.key())
                                .uploadId(upload.uploadId())
                                .partNumberMarker(marker)
                                .requestPayer(requests.payer())
                                .overrideConfiguration(within(QUICK))))
                .onErrorComplete(BucketRequests::isGone);
    }

    private Flux<MultipartUpload> uploads(@Nullable String prefix) {
        return page(prefix, null, null)
                .expand(page -> Boolean.TRUE.equals(page.isTruncated())
                        ? page(prefix, page.nextKeyMarker(), page.nextUploadIdMarker())
                        : Mono.empty())
                .concatMapIterable(page -> page.uploads(), 1);
    }

    private Mono<ListMultipartUploadsResponse> page(
            @Nullable String prefix, @Nullable String keyMarker, @Nullable String uploadMarker) {
        return requests.read(
                new Request("s3:ListBucketMultipartUploads", requests.where(prefix == null ? "" : prefix)),
                () -> client.listMultipartUploads(request -> request.bucket(bucket)
                        .prefix(prefix)
                        .keyMarker(keyMarker)
                        .uploadIdMarker(uploadMarker)
                        .requestPayer(requests.payer())
                        .overrideConfiguration(within(QUICK))));
    }

    /** Returns the bucket's lifecycle rules, or an empty list if it has none. */
    Mono<List<LifecycleRule>> lifecycle() {
        return requests.read(
                        new Request("s3:GetLifecycleConfiguration", "s3://" + bucket),
                        () -> client.getBucketLifecycleConfiguration(
                                request -> request.bucket(bucket).overrideConfiguration(within(QUICK))))
                .map(answer -> answer.rules())
                .onErrorResume(
                        error -> S3Failure.hasCode(error, "NoSuchLifecycleConfiguration"),
                        none -> Mono.just(List.of()));
    }

    /**
     * Returns the bucket's configurations for the storage class INTELLIGENT_TIERING. They define its archive tiers. Stores that
     * do not know this request have none.
     */
    Flux<IntelligentTieringConfiguration> tiering() {
        return tiering(null)
                .expand(page ->
                        Boolean.TRUE.equals(page.isTruncated()) ? tiering(page.nextContinuationToken()) : Mono.empty())
                .concatMapIterable(page -> page.intelligentTieringConfigurationList(), 1)
                // An error without a code may be that of a proxy.
                .onErrorComplete(error -> error instanceof StoreUnsuitable && !S3Failure.hasCode(error, ""));
    }

    private Mono<ListBucketIntelligentTieringConfigurationsResponse> tiering(@Nullable String token) {
        return requests.read(
                new Request("s3:GetIntelligentTieringConfiguration", "s3://" + bucket),
                () -> client.listBucketIntelligentTieringConfigurations(request ->
                        request.bucket(bucket).continuationToken(token).overrideConfiguration(within(QUICK))));
    }

    /** Returns the default rule of Object Lock; empty if the bucket has none. */
    Mono<LockRule> defaultLock() {
        return requests.read(
                        new Request("s3:GetBucketObjectLockConfiguration", "s3://" + bucket),
                        () -> client.getObjectLockConfiguration(
                                request -> request.bucket(bucket).overrideConfiguration(within(QUICK))))
                .mapNotNull(answer -> answer.objectLockConfiguration())
                .mapNotNull(lock -> lock.rule())
                .mapNotNull(rule -> rule.defaultRetention())
                .map(rule -> new LockRule(
                        String.valueOf(rule.modeAsString()).toLowerCase(Locale.ROOT),
                        Objects.requireNonNullElse(rule.days(), 0)
                                + 365L * Objects.requireNonNullElse(rule.years(), 0)))
                .onErrorComplete(error -> S3Failure.hasCode(error, "ObjectLockConfigurationNotFoundError"));
    }

    /**
     * Returns a page of the versions and delete markers of the keys with a prefix.
     *
     * @param keyMarker the key after which the page begins; null for the first
     */
    Mono<ListObjectVersionsResponse> versions(
            String prefix, @Nullable String keyMarker, @Nullable String versionMarker) {
        return requests.read(
                new Request("s3:ListBucketVersions", requests.where(prefix)),
                () -> client.listObjectVersions(request -> request.bucket(bucket)
                        .prefix(prefix)
                        .keyMarker(keyMarker)
                        .versionIdMarker(versionMarker)
                        .requestPayer(requests.payer())
                        .overrideConfiguration(within(QUICK))));
    }

    /**
     * Reads one version of an object. "Access denied" never means here that it is missing, because a listing has shown it.
     *
     * @param range in the form of the HTTP header; null for the whole object
     */
    Mono<ReadObject> get(String key, String version, @Nullable String range) {
        return ReadObject.of(transformers -> requests.read(
                new Request("s3:GetObjectVersion", requests.where(key)),
                () -> client.getObject(
                        request -> request.bucket(bucket)
                                .key(key)
                                .versionId(version)
                                .range(range)
                                .requestPayer(requests.payer())
                                .overrideConfiguration(within(QUICK)),
                        transformers.get())));
    }

    /** Deletes up to a thousand objects. An answer with status 200 names those that were not deleted. */
    Mono<Void> deleteAll(List<ObjectName> names) {
        List<ObjectIdentifier> keys = names.stream()
                .map(name -> ObjectIdentifier.builder().key(requests.key(name)).build())
                .toList();
        return requests.call(
                        new Request(
                                "s3:DeleteObject",
                                requests.where(keys.get(0).key()) + " and " + (keys.size() - 1) + " more"),
                        () -> client.deleteObjects(request -> request.bucket(bucket)
                                .delete(all -> all.objects(keys).quiet(true))
                                .requestPayer(requests.payer())
                                .overrideConfiguration(S3Requests.within(S3Requests.QUICK).toBuilder()
                                        // Many other stores than Amazon's take no other checksum here.
                                        .addPlugin(LegacyMd5Plugin.create())
                                        .build())))
                .flatMapIterable(answer -> answer.errors())
                .filter(error -> !"NoSuchKey".equals(error.code()))
                .next()
                .flatMap(error -> Mono.error(notDeleted(error)));
    }

    private StoreException notDeleted(S3Error error) {
        String said = "DeleteObjects " + requests.where(String.valueOf(error.key())) + ": " + error.code();
        return switch (String.valueOf(error.code())) {
            case "SlowDown" -> StoreUnavailable.slowDown(said, null);
            case "InternalError", "ServiceUnavailable" -> new StoreUnavailable(said, null);
            default -> new AccessRefused(said, null);
        };
    }
}
