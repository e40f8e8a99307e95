package io.tidemark.sinks.s3;

import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.answer.UnprovenAnswer;
import io.tidemark.sinks.s3.S3Failure.Request;
import io.tidemark.sinks.upload.Upload;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.RequestPayer;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * The requests about objects, each in one method. A request is sent when its result is subscribed to. It starts on the file
 * scheduler, and its answer arrives there, too.
 *
 * <p>Source: Amazon S3 API Reference; docs/FORMAT.md.
 */
final class S3Requests {
    private static final int FORBIDDEN = 403;
    private static final int NOT_FOUND = 404;

    /** Time limit for requests that the store answers from its metadata. */
    static final Duration QUICK = Duration.ofSeconds(60);
    /** How long a cancelled read may keep its connection. On a busy host, answers take seconds. */
    private static final Duration AFTER_CANCEL = Duration.ofSeconds(10);

    private final S3AsyncClient client;
    private final S3Settings settings;
    private final String root;
    private final S3Failure failure;
    private final S3Connection.Tools tools;
    private final ScheduledExecutorService timer;

    /** @param root the first characters of every key */
    S3Requests(
            S3AsyncClient client,
            S3Settings settings,
            String root,
            S3Failure failure,
            S3Connection.Tools tools,
            ScheduledExecutorService timer) {
        this.client = client;
        this.settings = settings;
        this.root = root;
        this.failure = failure;
        this.tools = tools;
        this.timer = timer;
    }

    String root() {
        return root;
    }

    ObjectListing listing() {
        return new ObjectListing(client, settings.bucket(), this, null);
    }

    /** @param unconditional see {@link PutRequests} */
    PutRequests puts(Set<Upload.Form> unconditional) {
        return new PutRequests(client, settings, this, tools, unconditional);
    }

    String key(ObjectName name) {
        return root + name.value();
    }

    /** Returns the key with its bucket, for messages. */
    String where(String key) {
        return "s3://" + settings.bucket() + "/" + key;
    }

    /** Sends a request and translates its errors. If the store refuses the credentials and there are fresh ones, sends it once more. */
    <T> Mono<T> call(Request asked, Supplier<CompletableFuture<T>> request) {
        return failure.signing().trying(failure.credentials().renewing(request, sending -> once(asked, sending)));
    }

    /**
     * Like {@link #call}, for a request that changes nothing. If the subscriber cancels, the request may run a little longer, and
     * its answer is dropped. If the SDK (2.61.4) cancels a request while it connects or while the answer arrives, it may lose the
     * answer's buffer, and it logs warnings about its own state.
     */
    <T> Mono<T> read(Request asked, Supplier<CompletableFuture<T>> request) {
        return call(asked, () -> {
            CompletableFuture<T> running = request.get();
            CompletableFuture<T> wanted = running.copy();
            var unused = wanted.whenComplete((answer, error) -> {
                if (wanted.isCancelled()) {
                    var unusedToo = timer.schedule(
                            () -> running.completeExceptionally(new TimeoutException()),
                            AFTER_CANCEL.toMillis(),
                            TimeUnit.MILLISECONDS);
                }
            });
            return wanted;
        });
    }

    /** If a future fails just as it is cancelled, Reactor drops its error before any operator sees it. So the future itself has the translated one. */
    private <T> Mono<T> once(Request asked, Supplier<CompletableFuture<T>> request) {
        return Mono.fromFuture(() -> failure.translating(asked, request))
                .subscribeOn(tools.files())
                .publishOn(tools.files());
    }

    /** @param range in the form of the HTTP header; null for the whole object */
    Mono<ReadObject> get(ObjectName name, @Nullable String range) {
        String key = key(name);
        return ReadObject.of(transformers -> read(
                        asksFor(key),
                        () -> client.getObject(
                                request -> request.bucket(settings.bucket())
                                        .key(key)
                                        .range(range)
                                        .requestPayer(payer())
                                        .overrideConfiguration(within(QUICK)),
                                transformers.get())))
                .onErrorResume(
                        S3Requests::isForbidden,
                        refused -> requireUnlisted(key, refused)
                                .then(Mono.error(() -> new ObjectMissing(
                                        "GetObject " + where(key)
                                                + ": no such object: the store says \"access denied\", and"
                                                + " its listing, which it allows, does not have it",
                                        refused))));
    }

    private static boolean isForbidden(Throwable error) {
        return error instanceof AccessRefused
                && error.getCause() instanceof S3Exception answer
                && answer.statusCode() == FORBIDDEN;
    }

    /**
     * Completes if a listing shows that the key does not exist. Fails with {@code refused} if the key exists, or if the bucket
     * cannot be listed. For a missing key, stores answer "access denied" to everybody who may not list the bucket. Some (Ceph)
     * do so even if the account may list the keys below the root.
     */
    private Mono<Void> requireUnlisted(String key, Throwable refused) {
        return listing()
                .has(key)
                .onErrorMap(StoreException.class, unknown -> refused)
                .flatMap(listed -> listed ? Mono.error(refused) : Mono.empty());
    }

    /** Translates an error that came while a body was read. */
    Throwable whileReading(ObjectName name, Throwable error) {
        return failure.of(asksFor(key(name)), error);
    }

    private Request asksFor(String key) {
        return new Request("s3:GetObject", where(key));
    }

    /**
     * Returns the head of an object, or nothing if the store certainly has no such object. An answer to HEAD has no body, so a
     * 404 may also come from a proxy, or mean that the bucket is missing. Therefore a listing must confirm it.
     */
    Mono<HeadObjectResponse> head(ObjectName name) {
        return head(key(name));
    }

    Mono<HeadObjectResponse> head(String key) {
        Mono<HeadObjectResponse> head = read(
                asksFor(key),
                () -> client.headObject(request -> request.bucket(settings.bucket())
                        .key(key)
                        .requestPayer(payer())
                        .overrideConfiguration(within(QUICK))));
        // A key that is listed after a 404 may have been stored just now.
        Mono<HeadObjectResponse> again = head.onErrorMap(
                S3Requests::isNotFound,
                missing -> new UnprovenAnswer(NOT_FOUND, "is about an object that the store lists")
                        .failureOf("HeadObject " + where(key)));
        return failure.signing()
                .tryingHead(head, listing().requireBucket())
                .onErrorResume(
                        S3Requests::isNotFound,
                        missing -> listing().has(key).flatMap(listed -> listed ? again : Mono.empty()))
                .onErrorResume(
                        S3Requests::isForbidden,
                        refused -> requireUnlisted(key, refused).then(Mono.empty()));
    }

    private static boolean isNotFound(Throwable error) {
        return error.getCause() instanceof S3Exception answer && answer.statusCode() == NOT_FOUND;
    }

    /** Some stores answer with another status than 204. Then a listing decides. */
    Mono<Void> delete(ObjectName name) {
        String key = key(name);
        return call(
                        new Request("s3:DeleteObject", where(key)),
                        () -> client.deleteObject(request -> request.bucket(settings.bucket())
                                .key(key)
                                .requestPayer(payer())
                                .overrideConfiguration(within(QUICK))))
                .then()
                .onErrorComplete(error -> S3Failure.hasCode(error, "NoSuchKey"))
                .onErrorResume(UnprovenAnswer::hasCaused, unproven -> requireUnlisted(key, unproven));
    }

    /** @param bypass whether the new lock may replace one in the mode GOVERNANCE */
    Mono<Void> retain(ObjectName name, WriteOptions.Lock lock, Instant until, boolean bypass) {
        String key = key(name);
        return call(
                        new Request("s3:PutObjectRetention", where(key)),
                        () -> client.putObjectRetention(request -> request.bucket(settings.bucket())
                                .key(key)
                                .retention(made -> made.mode(lock.mode().name()).retainUntilDate(until))
                                .bypassGovernanceRetention(bypass ? Boolean.TRUE : null)
                                .requestPayer(payer())
                                .overrideConfiguration(within(QUICK).toBuilder()
                                        // MinIO before 2025 takes no other checksum here.
                                        .addPlugin(LegacyMd5Plugin.create())
                                        .build())))
                .then();
    }

    @Nullable
    RequestPayer payer() {
        return settings.payer() == S3Settings.Payer.REQUESTER ? RequestPayer.REQUESTER : null;
    }

    static AwsRequestOverrideConfiguration within(Duration time) {
        return AwsRequestOverrideConfiguration.builder().apiCallTimeout(time).build();
    }
}
