package io.tidemark.sinks.cloud;

import static io.tidemark.sinks.InTurn.inTurn;

import io.netty.buffer.ByteBuf;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.DamagedObject;
import io.tidemark.sinks.InvalidName;
import io.tidemark.sinks.LaterPages;
import io.tidemark.sinks.Leftover;
import io.tidemark.sinks.LifecycleRule;
import io.tidemark.sinks.LockRule;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoreCapabilities;
import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.StoredObject;
import io.tidemark.sinks.answer.SentBytes;
import io.tidemark.sinks.cloud.CloudService.Content;
import io.tidemark.sinks.cloud.CloudService.Entry;
import io.tidemark.sinks.upload.PartPlan;
import io.tidemark.sinks.upload.Upload;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.SynchronousSink;

/**
 * Keeps the promises of {@link ObjectStore} on the requests of a {@link CloudService}. It checks the length and range of each answer, and
 * the order of each listing.
 *
 * <p>It has no leftovers: both services delete the parts of an unfinished upload after a week. Google does not list them, and on Azure only
 * the deletion of the blob would remove them, which could hit an object that another writer has just completed.
 */
public final class CloudStore implements ObjectStore {
    private static final int CONCURRENCY = 16;
    private final CloudService service;
    private final CloudSettings settings;
    private final String root;
    private final StoreCapabilities capabilities;

    public CloudStore(CloudService service, CloudSettings settings, String root) {
        this.service = service;
        this.settings = settings;
        this.root = root;
        this.capabilities = new StoreCapabilities(
                StoreCapabilities.Durability.SERVICE, CONCURRENCY, new PartPlan(settings.partBytes()).largestObject());
    }

    @Override
    public Mono<PutOutcome> putIfAbsent(ObjectName name, ObjectBody body) {
        return Mono.defer(() -> service.put(root + name, new Upload.Object(name, body, Upload.Form.WHOLE_IF_SHORT)));
    }

    @Override
    public Mono<PutOutcome> putInPartsIfAbsent(ObjectName name, ObjectBody body) {
        return Mono.defer(() -> service.put(root + name, new Upload.Object(name, body, Upload.Form.IN_PARTS)));
    }

    @Override
    public Flux<ByteBuf> get(ObjectName name) {
        return present(name, Mono.defer(() -> service.get(root + name, null)))
                .flatMapMany(content ->
                        bytes(name, content, content.length(), sent(content).whyNotWhole(getting(name))));
    }

    @Override
    public Flux<ByteBuf> get(ObjectName name, ByteRange range) {
        if (range.length() == 0) {
            return present(name, stat(name))
                    .flatMapMany(object -> range.offset() > object.sizeBytes()
                            ? Flux.error(beyond(name, range, "the object has " + object.sizeBytes()))
                            : Flux.empty());
        }
        return present(name, Mono.defer(() -> service.get(root + name, range)))
                .flatMapMany(content ->
                        bytes(name, content, range.length(), sent(content).whyNot(range, getting(name))));
    }

    private static SentBytes sent(Content content) {
        return new SentBytes(content.length(), content.range());
    }

    private <T> Mono<T> present(ObjectName name, Mono<T> answer) {
        return answer.switchIfEmpty(Mono.error(() -> new ObjectMissing(getting(name) + ": no such object", null)));
    }

    private Flux<ByteBuf> bytes(ObjectName name, Content content, long length, @Nullable StoreException refusal) {
        if (refusal != null) {
            // Without a subscriber, the connection of the answer would stay open.
            return content.bytes().take(1).onErrorComplete().thenMany(Flux.error(refusal));
        }
        Flux<ByteBuffer> body = content.bytes()
                .onErrorMap(
                        error -> !(error instanceof StoreException),
                        error -> new StoreUnavailable(getting(name) + ": the answer was interrupted: " + error, error));
        return SentBytes.exactly(length, body, getting(name));
    }

    private DamagedObject beyond(ObjectName name, ByteRange range, String answered) {
        return new DamagedObject(getting(name) + ": " + range + " were requested, but " + answered, null);
    }

    private String getting(ObjectName name) {
        return "get " + settings.where(root + name);
    }

    @Override
    public Mono<StoredObject> stat(ObjectName name) {
        return Mono.defer(() -> service.stat(root + name))
                .map(entry -> new StoredObject(name, entry.sizeBytes(), entry.modified()));
    }

    @Override
    public Flux<StoredObject> list(String prefix) {
        return list(prefix, "");
    }

    @Override
    public Flux<StoredObject> list(String prefix, String after) {
        return Flux.defer(() -> {
            ObjectName.requirePrefix(prefix);
            String from = after.isEmpty() ? "" : root + after;
            AtomicReference<String> last = new AtomicReference<>("");
            Flux<Entry> entries = service.listsFromAnyName() || after.compareTo(prefix) <= 0
                    ? flat(service.list(root + prefix, from, null), root + prefix, from)
                    : byDirectory(service.listLevel(root + prefix, null), root + prefix, from);
            return entries.<StoredObject>handle((entry, sink) -> listed(entry, last, sink))
                    .skipWhile(found -> found.name().value().compareTo(after) <= 0);
        });
    }

    private Flux<Entry> flat(Mono<CloudService.Page> first, String prefix, String from) {
        return entries(first, token -> service.list(prefix, from, token));
    }

    /** Skips the directories before a key, for a service that cannot begin a listing there. */
    private Flux<Entry> byDirectory(Mono<CloudService.Page> first, String prefix, String from) {
        return entries(first, token -> service.listLevel(prefix, token))
                .filter(entry -> entry.key().compareTo(from) > 0 || from.startsWith(entry.key()))
                .transform(inTurn(
                        entry -> {
                            String key = entry.key();
                            if (!key.endsWith("/") || key.equals(prefix)) {
                                return Flux.just(entry);
                            }
                            return from.startsWith(key)
                                    ? byDirectory(LaterPages.page(() -> service.listLevel(key, null)), key, from)
                                    : flat(LaterPages.page(() -> service.list(key, "", null)), key, "");
                        },
                        1));
    }

    private static Flux<Entry> entries(Mono<CloudService.Page> first, Function<String, Mono<CloudService.Page>> later) {
        return first.expand(page -> page.isLast()
                        ? Mono.empty()
                        : LaterPages.page(() -> later.apply(Objects.requireNonNull(page.next()))))
                .concatMapIterable(CloudService.Page::entries, 1);
    }

    private void listed(Entry entry, AtomicReference<String> last, SynchronousSink<StoredObject> sink) {
        ObjectName name;
        try {
            name = ObjectName.of(entry.key().startsWith(root) ? entry.key().substring(root.length()) : "");
        } catch (InvalidName notOurs) {
            // Not an object of Tidemark, but for example a folder that was made with a web console.
            return;
        }
        String before = last.getAndSet(name.value());
        if (name.value().compareTo(before) <= 0) {
            sink.error(new StoreUnsuitable(
                    "list " + location() + ": " + name + " came after " + before
                            + "\nHINT: this store does not sort its listings by their bytes, as with a hierarchical namespace; it cannot be a repository",
                    null));
        } else {
            sink.next(new StoredObject(name, entry.sizeBytes(), entry.modified()));
        }
    }

    @Override
    public boolean listsFromAnyName() {
        return service.listsFromAnyName();
    }

    @Override
    public Mono<Void> delete(ObjectName name) {
        return Mono.defer(() -> service.delete(root + name));
    }

    @Override
    public Flux<Leftover> leftovers() {
        return Flux.empty();
    }

    @Override
    public Mono<Void> discard(Leftover leftover) {
        return Mono.error(() -> new InvalidName("not an upload of this store: " + leftover.description(), null));
    }

    @Override
    public Mono<Void> retain(ObjectName name, Instant until) {
        return Mono.empty();
    }

    @Override
    public Flux<LifecycleRule> lifecycle() {
        return Flux.defer(() -> service.lifecycle(root));
    }

    @Override
    public Mono<LockRule> defaultLock(ObjectName sample) {
        return Mono.defer(service::defaultLock);
    }

    @Override
    public StoreCapabilities capabilities() {
        return capabilities;
    }

    @Override
    public String location() {
        String place = settings.where(root.substring(0, root.length() - 1));
        return settings.endpoint() == null ? place : place + " at " + settings.address();
    }
}
