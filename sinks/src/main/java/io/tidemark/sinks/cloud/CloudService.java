package io.tidemark.sinks.cloud;

import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.LifecycleRule;
import io.tidemark.sinks.LockRule;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.upload.Upload;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The requests of one vendor to one bucket. Keys are whole, with the configured prefix. Each call sends its request when it is subscribed,
 * and fails with a {@link io.tidemark.sinks.StoreException}. An empty result means that the bucket exists and has no such object.
 */
public interface CloudService {
    /** Fails with {@link io.tidemark.sinks.StoreUnsuitable} if the bucket is missing, or of a kind that cannot be a repository. */
    Mono<Void> requireSuitable(String root);

    Mono<PutOutcome> put(String key, Upload.Object object);

    /** @param range not empty; null for the whole object. Fails with {@link io.tidemark.sinks.DamagedObject} if it begins after the end */
    Mono<Content> get(String key, @Nullable ByteRange range);

    Mono<Entry> stat(String key);

    /**
     * @param from the service may leave out the keys before this one
     * @param token of the page before; null for the first page
     */
    Mono<Page> list(String prefix, String from, @Nullable String token);

    /** Whether {@link #list} leaves out the keys before {@code from}. */
    default boolean listsFromAnyName() {
        return true;
    }

    /** Lists as {@link #list} does, but may show all keys with a slash after the prefix as one entry that ends with that slash. */
    default Mono<Page> listLevel(String prefix, @Nullable String token) {
        return list(prefix, "", token);
    }

    Mono<Void> delete(String key);

    /** See {@link io.tidemark.sinks.ObjectStore#lifecycle}. */
    Flux<LifecycleRule> lifecycle(String root);

    /** See {@link io.tidemark.sinks.ObjectStore#defaultLock}. */
    Mono<LockRule> defaultLock();

    /** What the service says about an object. */
    record Entry(String key, long sizeBytes, Instant modified) {}

    /** @param next null or empty after the last page. A page before it may have no entries */
    record Page(List<Entry> entries, @Nullable String next) {
        public boolean isLast() {
            return next == null || next.isEmpty();
        }
    }

    /**
     * The answer to a get.
     *
     * @param length as the answer announces it; negative if it does not
     * @param range its header Content-Range
     * @param bytes for one subscriber
     */
    record Content(long length, @Nullable String range, Flux<ByteBuffer> bytes) {}
}
