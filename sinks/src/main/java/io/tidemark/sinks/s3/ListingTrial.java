package io.tidemark.sinks.s3;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.sinks.ConditionTrial;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.StoredObject;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Tests that a store's listings are complete and can be sorted. A restore depends on that, but archiving and backups hardly do, so a fault
 * would show only when it is too late. The names differ as those of timelines, history files and pg_tde's keys do.
 *
 * @param listing has pages of {@link #PAGE} keys, so that a few objects need several of them
 */
record ListingTrial(ObjectStore store, SortedListing listing) {

    static final int PAGE = 2;

    private static final List<String> SORTED = List.of("a-b/a", "a.b", "a/a", "a/b", "b");

    /**
     * Runs the test, and deletes its objects if the store allows that.
     *
     * @param name the objects' names begin with it; nobody else may use them
     */
    Mono<Void> run(ObjectName name) {
        String directory = name.value() + "-listed/";
        List<ObjectName> names =
                SORTED.stream().map(rest -> ObjectName.of(directory + rest)).toList();
        Mono<Void> deleted = Flux.fromIterable(names)
                .transform(inTurn(one -> store.delete(one).retryWhen(ConditionTrial.WHILE_UNAVAILABLE)))
                .then()
                .onErrorComplete(StoreException.class);
        return Flux.fromIterable(names)
                .transform(inTurn(one ->
                        store.putIfAbsent(one, ObjectBody.of(new byte[1])).retryWhen(ConditionTrial.WHILE_UNAVAILABLE)))
                .then(expect(directory, "", names))
                .then(expect(directory + "a", "", names.subList(0, 4)))
                .then(expect(directory, names.get(1).value(), names.subList(2, 5)))
                .onErrorResume(failed -> deleted.then(Mono.error(failed)))
                .then(deleted);
    }

    private Mono<Void> expect(String prefix, String after, List<ObjectName> expected) {
        return listing.list(prefix, after)
                .map(StoredObject::name)
                .collectList()
                .retryWhen(ConditionTrial.WHILE_UNAVAILABLE)
                .filter(listed -> !listed.equals(expected))
                .flatMap(listed -> Mono.error(new StoreUnsuitable(
                        store.location() + " does not list what it has stored: expected " + expected + ", but found "
                                + listed + "\nHINT: no restore could rely on its listings; take another store",
                        null)));
    }
}
