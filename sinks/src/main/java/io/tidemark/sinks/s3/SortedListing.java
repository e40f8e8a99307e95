package io.tidemark.sinks.s3;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.InvalidName;
import io.tidemark.sinks.LaterPages;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.StoredObject;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.SynchronousSink;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Lists objects in the order of their names' bytes, also if the store goes directory by directory. SeaweedFS does that: {@code tde/z} comes
 * before {@code tde-keys/a}, and {@code start-after} follows the same order. It also ends a listing too early after many empty directories. So we
 * read such a store one directory at a time, and sort each of them in memory.
 *
 * @param order what is known about the store; all listings of a connection share it. A store that is read by directories without need is only slower
 */
record SortedListing(ObjectListing pages, String root, AtomicReference<Order> order) {

    /** Java's strings have another order than UTF-8, and other programs may have stored keys with any characters here. */
    private static final Comparator<String> BY_BYTES =
            Comparator.comparing((String key) -> key.getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned);

    private static final Comparator<String> BY_DIRECTORIES =
            Comparator.comparing(key -> key.replace('/', '\0'), BY_BYTES);

    /** It comes after every character of an object's name. */
    private static final String LAST = "~";

    /** The order in which a store lists its keys. */
    enum Order {
        UNKNOWN,
        BYTES,
        DIRECTORIES
    }

    /** @param object null for a directory, whose key ends with a slash */
    private record Entry(String key, @Nullable S3Object object) {}

    /** See {@link io.tidemark.sinks.ObjectStore#list(String, String)}. */
    Flux<StoredObject> list(String prefix, String after) {
        return Flux.defer(() -> {
            ObjectName.requirePrefix(prefix);
            AtomicReference<String> last = new AtomicReference<>("");
            return keys(root + prefix, root + after)
                    .<StoredObject>handle((object, sink) -> listed(object, last, sink))
                    // A listing may begin earlier, and some stores do not know start-after at all.
                    .skipWhile(found -> found.name().value().compareTo(after) <= 0);
        });
    }

    private Flux<S3Object> keys(String prefix, String after) {
        Order known = order.get();
        if (known == Order.DIRECTORIES) {
            return byDirectories(pages.level(prefix, null), prefix, after);
        }
        if (known == Order.BYTES) {
            return pages.first(prefix, after).flatMapMany(first -> flat(first, prefix));
        }
        return pages.first(prefix, startInBothOrders(prefix, after))
                .flatMapMany(first -> orderOf(first).flatMapMany(found -> {
                    order.compareAndSet(Order.UNKNOWN, found);
                    return found == Order.DIRECTORIES
                            ? byDirectories(LaterPages.page(() -> pages.level(prefix, null)), prefix, after)
                            : flat(first, prefix);
                }));
    }

    /**
     * Returns a key shortly before {@code after}, at which no store leaves out a later key. A store of directories would skip {@code d/} if it
     * began after {@code d}, {@code d-x} or {@code d.x}. It also confuses a prefix that ends within a name with a directory.
     */
    private static String startInBothOrders(String prefix, String after) {
        if (!prefix.endsWith("/") || after.compareTo(prefix) <= 0) {
            return prefix;
        }
        if (!after.startsWith(prefix)) {
            return prefix + LAST;
        }
        String start = prefix + after.substring(prefix.length()).replaceFirst("[-.].*", "");
        int end = start.length() - 1;
        return start.endsWith("/") ? start : start.substring(0, end) + (char) (start.charAt(end) - 1) + LAST;
    }

    /** A page that is the last one needs no request: if it is sorted, the store's order does not matter. */
    private Mono<Order> orderOf(ListObjectsV2Response page) {
        List<String> keys = page.contents().stream().map(S3Object::key).toList();
        if (page.sdkHttpResponse().firstMatchingHeader("Server").orElse("").startsWith("SeaweedFS")
                || (!isSorted(keys, BY_BYTES) && isSorted(keys, BY_DIRECTORIES))) {
            return Mono.just(Order.DIRECTORIES);
        }
        return Mono.justOrEmpty(keys.stream()
                        .filter(key -> page.isTruncated() && key.indexOf('/', root.length()) > root.length())
                        .findFirst())
                .flatMap(key -> askedOrder(key.substring(0, key.indexOf('/', root.length()))))
                .defaultIfEmpty(Order.UNKNOWN);
    }

    private static boolean isSorted(List<String> keys, Comparator<String> order) {
        return keys.equals(keys.stream().sorted(order).toList());
    }

    /** Asks for the key after {@code d.~}, where the directory {@code d} has objects. By bytes it is one of them; by directories they are over. */
    private Mono<Order> askedOrder(String directory) {
        return LaterPages.page(() -> pages.oneAfter(root, directory + "." + LAST))
                .map(page -> {
                    if (page.contents().isEmpty()) {
                        return page.isTruncated() ? Order.BYTES : Order.DIRECTORIES;
                    }
                    // '0' follows the slash.
                    return BY_BYTES.compare(page.contents().get(0).key(), directory + "0") < 0
                            ? Order.BYTES
                            : Order.DIRECTORIES;
                })
                // The identity may list only a part of the root. Reading by directories is right for every store.
                .onErrorReturn(AccessRefused.class, Order.DIRECTORIES);
    }

    private Flux<S3Object> flat(ListObjectsV2Response first, String prefix) {
        return withLaterPages(first, token -> pages.next(prefix, token))
                .concatMapIterable(ListObjectsV2Response::contents, 1);
    }

    private static Flux<ListObjectsV2Response> withLaterPages(
            ListObjectsV2Response first, Function<String, Mono<ListObjectsV2Response>> later) {
        return Mono.just(first)
                .hide()
                .expand(page -> page.isTruncated()
                        ? LaterPages.page(() -> later.apply(page.nextContinuationToken()))
                        : Mono.empty());
    }

    private Flux<S3Object> byDirectories(Mono<ListObjectsV2Response> first, String prefix, String after) {
        return first.flatMapMany(page -> level(page, prefix))
                .concatMapIterable(SortedListing::entries, 1)
                .filter(entry -> entry.key().startsWith(prefix)
                        && (entry.key().compareTo(after) > 0 || after.startsWith(entry.key())))
                .sort(Comparator.comparing(Entry::key, BY_BYTES))
                .distinctUntilChanged(Entry::key)
                .transform(inTurn(entry -> {
                    S3Object object = entry.object();
                    return object != null
                            ? Flux.just(object)
                            : byDirectories(LaterPages.page(() -> pages.level(entry.key(), null)), entry.key(), after);
                }));
    }

    /** SeaweedFS gives a wrong token if the prefix ends within a name. So a long listing of that kind reads the whole directory. */
    private Flux<ListObjectsV2Response> level(ListObjectsV2Response first, String prefix) {
        String directory = prefix.substring(0, prefix.lastIndexOf('/') + 1);
        return first.isTruncated() && !directory.equals(prefix)
                ? LaterPages.page(() -> pages.level(directory, null)).flatMapMany(page -> level(page, directory))
                : withLaterPages(first, token -> pages.level(prefix, token));
    }

    private static List<Entry> entries(ListObjectsV2Response page) {
        return Stream.concat(
                        page.contents().stream().map(object -> new Entry(object.key(), object)),
                        page.commonPrefixes().stream().map(CommonPrefix::prefix).map(key -> new Entry(key, null)))
                .toList();
    }

    /** Turns a key into an object's name, and checks that the keys are sorted, because callers rely on it. */
    private void listed(S3Object object, AtomicReference<String> last, SynchronousSink<StoredObject> sink) {
        String key = object.key();
        String before = last.getAndSet(key);
        if (BY_BYTES.compare(key, before) <= 0) {
            sink.error(new StoreUnsuitable(
                    "ListObjectsV2: key " + key + " came after " + before
                            + "\nHINT: this store does not sort its listings; it cannot be a repository",
                    null));
            return;
        }
        try {
            sink.next(new StoredObject(
                    ObjectName.of(key.substring(root.length())), object.size(), object.lastModified()));
        } catch (InvalidName notOurs) {
            // Not an object of Tidemark, but for example a folder that was made with a web console.
            return;
        }
    }
}
