package io.tidemark.sinks.decorator;

import io.netty.buffer.ByteBuf;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.LaterPages;
import io.tidemark.sinks.Leftover;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.StoredObject;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.util.context.Context;

/**
 * Repeats operations that fail with a transient error, and ends attempts in which the store does not answer. All operations can
 * be repeated safely. If a put succeeded but its answer was lost, the next attempt returns {@link PutOutcome#PRESENT}, and the
 * caller compares the seal's header to see that the object is its own. Nothing is fetched twice: a get goes on after the last
 * byte that arrived, a list with the page that has failed.
 *
 * <p>If the store has never answered, it gives up sooner: see {@link RetryPolicy#ofFirstContact}.
 *
 * <p>When the store asks for fewer requests, all operations of this object become slower. So a process uses one object for each
 * store.
 */
public final class RetryingStore extends ForwardingStore {
    /** The second attempt may get another connection of the pool that the store has closed too. */
    private static final int USUAL_CLOSINGS = 2;

    private final RetryPolicy policy;
    private final RandomGenerator random;
    private final Scheduler timer;
    private final RetryListener listener;
    private final Pace pace;
    private volatile Contact contact = Contact.NOT_YET;

    /** Whether the store has ever answered. */
    private enum Contact {
        NOT_YET,
        MADE
    }

    /**
     * @param random for the pauses; any thread may use it
     * @param timer runs the pauses, and begins the attempts after them
     */
    public RetryingStore(
            ObjectStore store, RetryPolicy policy, RandomGenerator random, Scheduler timer, RetryListener listener) {
        super(store);
        this.policy = policy;
        this.random = random;
        this.timer = timer;
        this.listener = listener;
        this.pace = new Pace(timer);
    }

    @Override
    public Mono<PutOutcome> putIfAbsent(ObjectName name, ObjectBody body) {
        return one(
                StoreOperation.PUT, name.value(), silence -> store().putIfAbsent(name, new WatchedBody(body, silence)));
    }

    @Override
    public Mono<PutOutcome> putInPartsIfAbsent(ObjectName name, ObjectBody body) {
        return one(
                StoreOperation.PUT,
                name.value(),
                silence -> store().putInPartsIfAbsent(name, new WatchedBody(body, silence)));
    }

    @Override
    public Flux<ByteBuf> get(ObjectName name) {
        return download(name, null);
    }

    @Override
    public Flux<ByteBuf> get(ObjectName name, ByteRange range) {
        return download(name, range);
    }

    @Override
    public Mono<StoredObject> stat(ObjectName name) {
        return one(StoreOperation.STAT, name.value(), silence -> store().stat(name));
    }

    @Override
    public Flux<StoredObject> list(String prefix) {
        return listed(prefix, () -> store().list(prefix));
    }

    @Override
    public Flux<StoredObject> list(String prefix, String after) {
        return listed(prefix, () -> store().list(prefix, after));
    }

    private Flux<StoredObject> listed(String prefix, Supplier<Flux<StoredObject>> once) {
        return Flux.defer(() -> {
            Attempts attempts = attempts(StoreOperation.LIST, prefix);
            AtomicReference<@Nullable ObjectName> last = new AtomicReference<>();
            return attempt(
                            attempts,
                            StoreOperation.LIST,
                            prefix,
                            silence -> once.get()
                                    .contextWrite(Context.of(LaterPages.class, pages(prefix, attempts, silence))))
                    .filter(listed -> isBehind(listed.name(), last.get()))
                    .doOnNext(listed -> {
                        last.set(listed.name());
                        attempts.progressed();
                    })
                    .retryWhen(attempts);
        });
    }

    /** Each later page has its own attempts and time limits, which replace those of the listing. */
    private LaterPages pages(String prefix, Attempts listing, SilenceTimer silence) {
        return new LaterPages() {
            @Override
            public <T> Mono<T> fetch(Mono<T> request) {
                contact = Contact.MADE;
                silence.waitForSource();
                return one(StoreOperation.LIST, prefix, own -> request)
                        .doOnError(failure -> listing.end())
                        .doOnTerminate(silence::sourceArrived);
            }
        };
    }

    @Override
    public Mono<Void> delete(ObjectName name) {
        return one(StoreOperation.DELETE, name.value(), silence -> store().delete(name));
    }

    @Override
    public Mono<Void> deleteAll(List<ObjectName> names) {
        return names.isEmpty()
                ? Mono.empty()
                : one(
                        StoreOperation.DELETE,
                        names.get(0) + " and " + (names.size() - 1) + " more",
                        silence -> store().deleteAll(names));
    }

    @Override
    public Mono<Instant> lockedUntil(ObjectName name) {
        return one(StoreOperation.STAT, name.value(), silence -> store().lockedUntil(name));
    }

    @Override
    public Flux<Leftover> leftovers() {
        return leftovers("", store()::leftovers);
    }

    @Override
    public Flux<Leftover> leftovers(ObjectName name) {
        return leftovers(name.value(), () -> store().leftovers(name));
    }

    /**
     * Leftovers have no order, so the next attempt cannot go on after the last one. Instead, this remembers those that were
     * already returned.
     */
    private Flux<Leftover> leftovers(String subject, Supplier<Flux<Leftover>> once) {
        return Flux.defer(() -> {
            Attempts attempts = attempts(StoreOperation.LEFTOVERS, subject);
            Set<String> given = ConcurrentHashMap.newKeySet();
            return attempt(attempts, StoreOperation.LEFTOVERS, subject, silence -> once.get())
                    .filter(leftover -> given.add(leftover.id()))
                    .doOnNext(leftover -> attempts.progressed())
                    .retryWhen(attempts);
        });
    }

    @Override
    public Mono<Void> discard(Leftover leftover) {
        return one(StoreOperation.DISCARD, leftover.description(), silence -> store().discard(leftover));
    }

    @Override
    public Mono<Void> retain(ObjectName name, Instant until) {
        return one(StoreOperation.RETAIN, name.value(), silence -> store().retain(name, until));
    }

    private Flux<ByteBuf> download(ObjectName name, @Nullable ByteRange range) {
        return Flux.defer(() -> {
            Attempts attempts = attempts(StoreOperation.GET, name.value());
            Download download = new Download(store(), name, range, attempts);
            return attempt(attempts, StoreOperation.GET, name.value(), silence -> download.rest())
                    .handle(download::take)
                    .concatWith(Mono.defer(download::complete))
                    .retryWhen(attempts);
        });
    }

    private <T> Mono<T> one(StoreOperation operation, String subject, Function<SilenceTimer, Mono<T>> once) {
        return Mono.defer(() -> {
            Attempts attempts = attempts(operation, subject);
            return attempt(
                            attempts,
                            operation,
                            subject,
                            silence -> once.apply(silence).flux())
                    .singleOrEmpty()
                    .retryWhen(attempts);
        });
    }

    /** Makes one attempt for each subscription, when {@link Pace} allows it. */
    private <T> Flux<T> attempt(
            Attempts attempts, StoreOperation operation, String subject, Function<SilenceTimer, Flux<T>> once) {
        return pace.turn()
                .thenMany(Flux.defer(() -> {
                    SilenceTimer silence = new SilenceTimer(timer);
                    return new StallWatch<>(
                            once.apply(silence), what(operation, subject), attempts.stall(), silence, timer);
                }))
                .doOnNext(given -> contact = Contact.MADE)
                .doOnError(this::failed)
                .doOnComplete(() -> {
                    contact = Contact.MADE;
                    pace.faster();
                });
    }

    private Attempts attempts(StoreOperation operation, String subject) {
        return new Attempts(
                what(operation, subject),
                () -> contact == Contact.MADE ? policy : policy.ofFirstContact(),
                random,
                timer,
                (why, pause, failures) -> {
                    if (failures <= USUAL_CLOSINGS && ClosedConnection.hasCaused(why)) {
                        listener.reconnected(operation, why, pause);
                    } else {
                        listener.retried(operation, why, pause);
                    }
                });
    }

    private void failed(Throwable failure) {
        if (failure instanceof StoreUnavailable unavailable) {
            if (unavailable.asksToSlowDown()) {
                contact = Contact.MADE;
                pace.slower();
            }
        } else if (failure instanceof StoreException) {
            // If an object is missing or access is refused, the store has answered.
            contact = Contact.MADE;
        }
    }

    private String what(StoreOperation operation, String subject) {
        return operation + " " + location() + (subject.isEmpty() ? "" : "/" + subject);
    }

    private static boolean isBehind(ObjectName name, @Nullable ObjectName last) {
        return last == null || name.compareTo(last) > 0;
    }
}
