package io.tidemark.sinks.s3;

import io.netty.buffer.ByteBuf;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.DamagedObject;
import io.tidemark.sinks.LaterPages;
import io.tidemark.sinks.Leftover;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoreCapabilities;
import io.tidemark.sinks.StoredObject;
import io.tidemark.sinks.s3.VersionListing.Version;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;

/**
 * Shows a bucket with versions as it was at one time. A plain DELETE only hides an object behind a delete marker, also a locked one, and a
 * PUT hides it behind a newer version. This store sees past both. It refuses every change with {@link AccessRefused}.
 */
final class EarlierStore implements ObjectStore {

    /** A restore reads each pack in many ranges, and the version of an object at a past time never changes. */
    private static final int MOST_REMEMBERED = 4096;

    private static final int MOST_SPARSE_LISTINGS = 8;
    private static final int MANY_PAGES = 10;

    private final S3Store present;
    private final S3Requests requests;
    private final BucketRequests bucket;
    private final Instant time;
    private final Map<ObjectName, Version> remembered = new ConcurrentHashMap<>();
    /** Whole listings with many pages and few objects, by their prefix. Deleted pieces of streamed WAL make one take minutes. */
    private final Map<String, List<Version>> sparse = new ConcurrentHashMap<>();

    EarlierStore(S3Store present, S3Requests requests, BucketRequests bucket, Instant time) {
        this.present = present;
        this.requests = requests;
        this.bucket = bucket;
        this.time = time;
    }

    @Override
    public Flux<ByteBuf> get(ObjectName name) {
        return required(name).flatMapMany(version -> new S3Download(requests, name).whole(read(version, null)));
    }

    @Override
    public Flux<ByteBuf> get(ObjectName name, ByteRange range) {
        S3Download download = new S3Download(requests, name);
        return required(name).flatMapMany(version -> {
            if (range.end() > version.sizeBytes()) {
                return Flux.error(download.beyond(range, "the object has " + version.sizeBytes()));
            }
            return range.length() == 0 ? Flux.empty() : download.part(range, header -> read(version, header));
        });
    }

    /** If the version was removed after it was listed, the object did exist at that time. So it must not count as absent. */
    private Mono<ReadObject> read(Version version, @Nullable String range) {
        return bucket.get(requests.key(version.name()), Objects.requireNonNull(version.id()), range)
                .onErrorMap(
                        ObjectMissing.class,
                        gone -> new DamagedObject(
                                gone.getMessage() + "\nHINT: its version of " + time
                                        + " was removed just now; is somebody still deleting?",
                                gone));
    }

    private Mono<Version> required(ObjectName name) {
        return version(name)
                .switchIfEmpty(Mono.error(() -> new ObjectMissing(
                        "GetObject " + requests.where(requests.key(name)) + ": no such object as of " + time, null)));
    }

    /** Of all keys that begin with a name, the name itself is listed first. */
    private Mono<Version> version(ObjectName name) {
        return Mono.fromSupplier(() -> remembered.get(name))
                .switchIfEmpty(versions(name.value(), "")
                        .next()
                        .filter(version -> version.name().equals(name))
                        .doOnNext(version -> {
                            if (remembered.size() >= MOST_REMEMBERED) {
                                remembered.clear();
                            }
                            remembered.put(name, version);
                        }));
    }

    @Override
    public Mono<StoredObject> stat(ObjectName name) {
        return version(name).map(EarlierStore::stored);
    }

    @Override
    public Flux<StoredObject> list(String prefix) {
        return list(prefix, "");
    }

    @Override
    public Flux<StoredObject> list(String prefix, String after) {
        return versions(prefix, after)
                .skipWhile(version -> version.name().value().compareTo(after) <= 0)
                .map(EarlierStore::stored);
    }

    private Flux<Version> versions(String prefix, String after) {
        String root = requests.root();
        return Flux.defer(() -> {
            ObjectName.requirePrefix(prefix);
            for (Map.Entry<String, List<Version>> known : sparse.entrySet()) {
                if (prefix.startsWith(known.getKey())) {
                    return Flux.fromIterable(known.getValue())
                            .filter(version -> version.name().value().startsWith(prefix));
                }
            }
            return bucket.versions(
                            root + prefix, after.isEmpty() || !after.startsWith(prefix) ? null : root + after, null)
                    .map(page -> VersionListing.START.next(page, root, time))
                    .expand(listing -> {
                        ListObjectVersionsResponse last = Objects.requireNonNull(listing.page());
                        return Boolean.TRUE.equals(last.isTruncated())
                                ? LaterPages.page(() -> bucket.versions(
                                                root + prefix, last.nextKeyMarker(), last.nextVersionIdMarker()))
                                        .map(page -> listing.next(page, root, time))
                                : Mono.empty();
                    })
                    .transform(pages -> after.isEmpty() ? keptIfSparse(prefix, pages) : pages)
                    .concatMapIterable(VersionListing::settled, 1);
        });
    }

    private Flux<VersionListing> keptIfSparse(String prefix, Flux<VersionListing> pages) {
        List<Version> all = new ArrayList<>();
        AtomicInteger count = new AtomicInteger();
        return pages.doOnNext(listing -> {
            if (all.size() <= MOST_REMEMBERED) {
                all.addAll(listing.settled());
            }
            boolean isLast =
                    !Boolean.TRUE.equals(Objects.requireNonNull(listing.page()).isTruncated());
            if (count.incrementAndGet() >= MANY_PAGES
                    && isLast
                    && all.size() <= MOST_REMEMBERED
                    && sparse.size() < MOST_SPARSE_LISTINGS) {
                sparse.put(prefix, List.copyOf(all));
            }
        });
    }

    private static StoredObject stored(Version version) {
        return new StoredObject(version.name(), version.sizeBytes(), version.made());
    }

    @Override
    public Mono<PutOutcome> putIfAbsent(ObjectName name, ObjectBody body) {
        return refused("put " + name);
    }

    @Override
    public Mono<PutOutcome> putInPartsIfAbsent(ObjectName name, ObjectBody body) {
        return refused("put " + name);
    }

    @Override
    public Mono<Void> delete(ObjectName name) {
        return refused("delete " + name);
    }

    @Override
    public Flux<Leftover> leftovers() {
        return Flux.empty();
    }

    @Override
    public Mono<Void> discard(Leftover leftover) {
        return refused("discard " + leftover.description());
    }

    @Override
    public Mono<Void> retain(ObjectName name, Instant until) {
        return refused("lock " + name);
    }

    private <T> Mono<T> refused(String attempt) {
        return Mono.error(() -> new AccessRefused(
                attempt + " in " + location() + ": an earlier state of a bucket can only be read", null));
    }

    @Override
    public StoreCapabilities capabilities() {
        return present.capabilities();
    }

    @Override
    public String location() {
        return present.location() + " as of " + time;
    }
}
