package io.tidemark.sinks.s3;

import io.netty.buffer.ByteBuf;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.ConditionTrial;
import io.tidemark.sinks.InvalidName;
import io.tidemark.sinks.Leftover;
import io.tidemark.sinks.LifecycleRule;
import io.tidemark.sinks.LockRule;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoreCapabilities;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.StoredObject;
import io.tidemark.sinks.answer.UnprovenAnswer;
import io.tidemark.sinks.upload.PartPlan;
import io.tidemark.sinks.upload.Upload;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.MultipartUpload;

/**
 * Stores objects in an S3 bucket, below one root. Results arrive on the file scheduler, but the bytes of a {@code get} arrive
 * on one of the client's event loops, which must not block.
 *
 * <p>In a bucket with versioning, a deleted object still takes up space as a noncurrent version. A lifecycle rule for these
 * versions deletes them, locked ones after their lock has ended.
 *
 * <p>Source: docs/FORMAT.md.
 */
public final class S3Store implements ObjectStore {
    private static final int CONCURRENCY = 16;
    /** The limit of DeleteObjects. */
    private static final int DELETED_AT_ONCE = 1000;

    private final S3Requests requests;
    private final PutRequests puts;
    private final @Nullable NameClaim claim;
    private final BucketRequests bucket;
    private final SortedListing listing;
    private final S3Settings settings;
    private final S3Connection.Tools tools;
    private final PartPlan plan;
    private final StoreCapabilities capabilities;

    S3Store(
            PutRequests puts,
            BucketRequests bucket,
            SortedListing listing,
            S3Settings settings,
            S3Connection.Tools tools) {
        this.listing = listing;
        this.puts = puts;
        this.claim = settings.write().condition() == WriteOptions.Condition.CLAIM
                ? new NameClaim(
                        puts,
                        listing,
                        tools.shortLived().negate(),
                        Objects.requireNonNull(tools.random(), "claims need Tools.random"))
                : null;
        this.requests = puts.requests();
        this.bucket = bucket;
        this.settings = settings;
        this.tools = tools;
        this.plan = new PartPlan(settings.partBytes());
        WriteOptions.Lock lock = settings.write().lock();
        this.capabilities = new StoreCapabilities(
                StoreCapabilities.Durability.SERVICE,
                CONCURRENCY,
                plan.largestObject(),
                lock == null ? Duration.ZERO : lock.retention());
    }

    /**
     * Checks that the bucket exists, and that its conditional writes and listings work. {@code init} calls this.
     *
     * @param trial an object name for the test, which nobody else uses
     * @param advice the hint for a store without conditional writes
     * @return this store; fails with {@link StoreUnsuitable} if the bucket is missing, overwrites objects or lists them wrongly
     */
    public Mono<ObjectStore> tried(ObjectName trial, String advice) {
        Mono<Void> conditions = settings.write().condition() != WriteOptions.Condition.IF_NONE_MATCH
                ? Mono.empty()
                : new ConditionTrial(this)
                        .run(trial)
                        .onErrorMap(error -> S3Failure.asRefusedCondition(error, location()))
                        .onErrorMap(
                                error -> error instanceof StoreUnsuitable store && store.lacksConditionalWrites(),
                                error -> StoreUnsuitable.withoutConditionalWrites(
                                        error.getMessage() + "\nHINT: " + advice, error));
        SortedListing inShortPages =
                new SortedListing(listing.pages().withPagesOf(ListingTrial.PAGE), listing.root(), listing.order());
        Mono<Void> listings =
                settings.endpoint() == null ? Mono.empty() : new ListingTrial(this, inShortPages).run(trial);
        return requests.listing()
                .requireBucket()
                .then(conditions)
                .then(listings)
                .thenReturn(this);
    }

    @Override
    public Mono<PutOutcome> putIfAbsent(ObjectName name, ObjectBody body) {
        return put(new Upload.Object(name, body, Upload.Form.WHOLE_IF_SHORT));
    }

    @Override
    public Mono<PutOutcome> putInPartsIfAbsent(ObjectName name, ObjectBody body) {
        return put(new Upload.Object(name, body, Upload.Form.IN_PARTS));
    }

    private Mono<PutOutcome> put(Upload.Object object) {
        Mono<PutOutcome> upload = Upload.of(
                new S3Upload(puts, bucket, claim, object.name()), object, plan, tools.memory(), tools.partRetry());
        return settings.write().condition() != WriteOptions.Condition.SINGLE_WRITER
                ? upload
                : stat(object.name()).map(there -> PutOutcome.PRESENT).switchIfEmpty(upload);
    }

    @Override
    public Flux<ByteBuf> get(ObjectName name) {
        return new S3Download(requests, name).whole(requests.get(name, null));
    }

    @Override
    public Flux<ByteBuf> get(ObjectName name, ByteRange range) {
        S3Download download = new S3Download(requests, name);
        if (range.length() == 0) {
            return stat(name)
                    .switchIfEmpty(Mono.error(() -> missing(name)))
                    .flatMapMany(object -> range.offset() > object.sizeBytes()
                            ? Flux.error(download.beyond(range, "the object has " + object.sizeBytes()))
                            : Flux.empty());
        }
        return download.part(range, header -> requests.get(name, header));
    }

    private ObjectMissing missing(ObjectName name) {
        return new ObjectMissing("GetObject " + requests.where(requests.key(name)) + ": no such object", null);
    }

    @Override
    public Mono<StoredObject> stat(ObjectName name) {
        return requests.head(name).map(answer -> new StoredObject(name, answer.contentLength(), answer.lastModified()));
    }

    @Override
    public Flux<StoredObject> list(String prefix) {
        return list(prefix, "");
    }

    @Override
    public Flux<StoredObject> list(String prefix, String after) {
        return listing.list(prefix, after);
    }

    @Override
    public Mono<Void> delete(ObjectName name) {
        return requests.delete(name);
    }

    @Override
    public int deletedAtOnce() {
        return DELETED_AT_ONCE;
    }

    @Override
    public Mono<Void> deleteAll(List<ObjectName> names) {
        return names.isEmpty() ? Mono.empty() : bucket.deleteAll(names);
    }

    @Override
    public Mono<Instant> lockedUntil(ObjectName name) {
        return requests.head(name).mapNotNull(HeadObjectResponse::objectLockRetainUntilDate);
    }

    @Override
    public Flux<Leftover> leftovers() {
        return leftovers(bucket.unfinished());
    }

    @Override
    public Flux<Leftover> leftovers(ObjectName name) {
        return leftovers(bucket.unfinished(requests.key(name)));
    }

    /**
     * Returns the uploads that may safely be aborted. Other stores than Amazon's may still list an upload after its object was
     * made.
     */
    private Flux<Leftover> leftovers(Flux<MultipartUpload> unfinished) {
        return (settings.endpoint() == null
                        ? unfinished
                        : unfinished.filterWhen(
                                upload -> bucket.mayHaveBecomeAnObject(upload).map(made -> !made)))
                .map(S3Store::leftover);
    }

    private static Leftover leftover(MultipartUpload upload) {
        return new Leftover(
                upload.key() + "\n" + upload.uploadId(), "multipart upload of " + upload.key(), upload.initiated());
    }

    @Override
    public Mono<Void> discard(Leftover leftover) {
        int end = leftover.id().indexOf('\n');
        if (end < 0 || !leftover.id().startsWith(requests.root())) {
            return Mono.error(
                    () -> new InvalidName("not a multipart upload of this store: " + leftover.description(), null));
        }
        return bucket.abortUpload(leftover.id().substring(0, end), leftover.id().substring(end + 1));
    }

    @Override
    public Mono<Void> retain(ObjectName name, Instant until) {
        WriteOptions.Lock lock = settings.write().lock();
        if (lock == null) {
            return Mono.empty();
        }
        return requests.head(name)
                .switchIfEmpty(Mono.error(() -> missing(name)))
                .filter(found -> !isLocked(found, until))
                .flatMap(found -> lock(name, lock, until, /* bypass= */ false)
                        .onErrorResume(
                                error -> isRefusal(error) && hasOtherMode(found, lock),
                                refusal -> changeMode(name, lock, until, refusal)));
    }

    /** The answer has no field of its own. If it may not be the store's, the object must show the lock, perhaps in whole seconds. */
    private Mono<Void> lock(ObjectName name, WriteOptions.Lock lock, Instant until, boolean bypass) {
        return requests.retain(name, lock, until, bypass)
                .onErrorResume(
                        UnprovenAnswer::hasCaused,
                        unproven -> requests.head(name)
                                .filter(found -> isLocked(found, until.truncatedTo(ChronoUnit.SECONDS)))
                                .switchIfEmpty(Mono.error(unproven))
                                .then());
    }

    /** Stores refuse another mode for a locked object with different errors, which do not name the mode. */
    private Mono<Void> changeMode(ObjectName name, WriteOptions.Lock lock, Instant until, Throwable refusal) {
        if (lock.mode() == WriteOptions.Lock.Mode.GOVERNANCE) {
            return Mono.error(new AccessRefused(
                    "the object is locked in the mode COMPLIANCE, but object-lock.mode is governance", refusal));
        }
        // The new lock is longer and stricter, but any change of the mode counts as a bypass of the old one.
        return lock(name, lock, until, /* bypass= */ true)
                .onErrorMap(
                        S3Store::isRefusal,
                        error -> new AccessRefused(
                                "the object is still locked in the mode GOVERNANCE. To change that to object-lock.mode, run repair once"
                                        + " with s3:PutObjectRetention and s3:BypassGovernanceRetention",
                                error));
    }

    private static boolean isRefusal(Throwable error) {
        return error instanceof AccessRefused || error instanceof StoreUnsuitable;
    }

    private static boolean hasOtherMode(HeadObjectResponse object, WriteOptions.Lock lock) {
        String mode = object.objectLockModeAsString();
        return mode != null && !mode.equalsIgnoreCase(lock.mode().name());
    }

    /** Returns whether the object is already locked at least until then. */
    private static boolean isLocked(HeadObjectResponse object, Instant until) {
        return object.objectLockRetainUntilDate() != null
                && !object.objectLockRetainUntilDate().isBefore(until);
    }

    @Override
    public Flux<LifecycleRule> lifecycle() {
        Lifecycle ours = new Lifecycle(requests.root());
        boolean tiers = "INTELLIGENT_TIERING".equals(settings.write().storageClass());
        return bucket.lifecycle()
                .flatMapMany(rules -> Flux.fromIterable(ours.of(rules))
                        .concatWith(
                                tiers || Lifecycle.tiers(rules)
                                        ? bucket.tiering().concatMapIterable(ours::of)
                                        : Flux.empty()));
    }

    @Override
    public Mono<LockRule> defaultLock(ObjectName sample) {
        return bucket.defaultLock()
                .onErrorResume(
                        AccessRefused.class,
                        refused -> requests.head(sample)
                                .filter(object -> object.objectLockRetainUntilDate() != null)
                                .map(object -> new LockRule(
                                        String.valueOf(object.objectLockModeAsString())
                                                .toLowerCase(Locale.ROOT),
                                        Duration.between(object.lastModified(), object.objectLockRetainUntilDate())
                                                .plusHours(12)
                                                .toDays()))
                                .switchIfEmpty(Mono.error(refused)));
    }

    @Override
    public Mono<Map<ObjectName, List<String>>> earlierVersions(String prefix) {
        String keys = requests.root() + prefix;
        return bucket.versions(keys, null, null)
                .expand(page -> Boolean.TRUE.equals(page.isTruncated())
                        ? bucket.versions(keys, page.nextKeyMarker(), page.nextVersionIdMarker())
                        : Mono.empty())
                .concatMapIterable(ListObjectVersionsResponse::versions, 1)
                .filter(version -> !Boolean.TRUE.equals(version.isLatest()))
                .collect(
                        LinkedHashMap::new,
                        (found, version) -> VersionListing.name(requests.root(), version.key())
                                .forEach(name -> found.computeIfAbsent(name, first -> new ArrayList<>())
                                        .add(version.versionId())));
    }

    /** Returns a view of this store as it was at a time, which refuses every change. The bucket must keep versions. */
    public ObjectStore asOf(Instant time) {
        return new EarlierStore(this, requests, bucket, time);
    }

    @Override
    public StoreCapabilities capabilities() {
        return capabilities;
    }

    @Override
    public String location() {
        String bucket =
                requests.where(requests.root().substring(0, requests.root().length() - 1));
        return settings.endpoint() == null ? bucket : bucket + " at " + settings.endpoint();
    }

    @Override
    public String toString() {
        return "S3Store[" + location() + "]";
    }
}
