package io.tidemark.pipeline.maintenance.change;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.sinks.InTurn.inTurn;
import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.Leftover;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.StoredObject;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Deletes from one repository and counts what it has deleted. A dry run only counts. If the store refuses to delete an object, the refusal
 * is recorded and the other objects are still deleted.
 */
public final class Deletion {
    private static final int AT_ONCE = 8;
    /** Amazon S3 counts each deleted object as a request, and allows 3500 a second for one prefix. */
    private static final int REQUESTS_OF_MANY = 2;

    private final Repository repository;
    private final RunMode mode;
    private final AtomicLong objects = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong leftovers = new AtomicLong();
    private final Set<String> seenLeftovers = ConcurrentHashMap.newKeySet();
    private final Remarks refused = new Remarks();

    public Deletion(Repository repository, RunMode mode) {
        this.repository = repository;
        this.mode = mode;
    }

    /** Deletes the objects, several at a time, and waits until that is done. */
    public void delete(Flux<StoredObject> listed) {
        int together = mode.isDryRun() ? 1 : repository.store().deletedAtOnce();
        awaitDone(
                together == 1
                        ? oneByOne(listed)
                        : listed.buffer(together).transform(sideBySide(this::together, REQUESTS_OF_MANY, 1)));
    }

    private Mono<Void> oneByOne(Flux<StoredObject> listed) {
        return listed.transform(sideBySide(object -> deleting(object, List.of()), AT_ONCE))
                .then();
    }

    /** If the store refuses some of the objects, or does not know such a request, single requests find out what can be deleted. */
    private Mono<Void> together(List<StoredObject> many) {
        return repository
                .store()
                .deleteAll(many.stream().map(StoredObject::name).toList())
                .then(Mono.<Void>fromRunnable(() -> many.forEach(this::count)))
                .onErrorResume(
                        why -> why instanceof AccessRefused || why instanceof StoreUnsuitable,
                        why -> oneByOne(Flux.fromIterable(many)));
    }

    private void count(StoredObject object) {
        objects.incrementAndGet();
        bytes.addAndGet(object.sizeBytes());
    }

    /** Returns the work that deletes one object and then the objects that belong to it. Only the first object is counted. */
    public Mono<Void> deleting(StoredObject object, List<ObjectName> companions) {
        Flux<Void> work = mode.isDryRun()
                ? Flux.empty()
                : Flux.just(object.name())
                        .concatWith(Flux.fromIterable(companions))
                        .transform(inTurn(repository.store()::delete, 1));
        return work.then(Mono.<Void>fromRunnable(() -> count(object)))
                .onErrorResume(AccessRefused.class, why -> noted(object.name(), why));
    }

    /** Removes what unfinished uploads have left behind. A leftover that is found several times is removed and counted once. */
    public void discard(Flux<Leftover> found) {
        awaitDone(found.filter(leftover -> seenLeftovers.add(leftover.id()))
                .transform(sideBySide(this::discarding, AT_ONCE))
                .onErrorResume(AccessRefused.class, why -> noted("leftovers of unfinished puts", why)));
    }

    private Mono<Void> discarding(Leftover leftover) {
        Mono<Void> work = mode.isDryRun() ? Mono.empty() : repository.store().discard(leftover);
        return work.then(Mono.<Void>fromRunnable(leftovers::incrementAndGet))
                .onErrorResume(AccessRefused.class, why -> noted(leftover.description(), why));
    }

    private Mono<Void> noted(Object what, AccessRefused why) {
        return Mono.fromRunnable(() -> refused.add(what, why.getMessage()));
    }

    public RunMode mode() {
        return mode;
    }

    public long objects() {
        return objects.get();
    }

    public long bytes() {
        return bytes.get();
    }

    public long leftovers() {
        return leftovers.get();
    }

    public Remarks refused() {
        return refused;
    }
}
