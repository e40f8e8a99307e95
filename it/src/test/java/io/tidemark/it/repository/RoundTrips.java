package io.tidemark.it.repository;

import io.netty.buffer.ByteBuf;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoredObject;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * A store that answers in rounds, to count how many requests wait for each other. It holds all answers until the requests that are expected in a
 * round have come. So a request that needs an answer of its own round never comes, and the speed of the machine does not matter.
 */
final class RoundTrips extends ForwardingStore {
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private final Deque<List<String>> rounds = new ArrayDeque<>();
    private final List<String> requests = new ArrayList<>();
    private final List<String> late = new ArrayList<>();
    private String passed = "";
    private CompletableFuture<Void> answers = new CompletableFuture<>();

    RoundTrips(ObjectStore store) {
        super(store);
    }

    /** Adds a round. Each pattern must match a request of its own, such as {@code GET tidemark.json}. Other requests may come too. */
    synchronized void expect(List<String> patterns) {
        rounds.add(new ArrayList<>(patterns));
    }

    /** Answers these requests at once, and only counts them. */
    synchronized void pass(String pattern) {
        passed = pattern;
    }

    synchronized List<String> requests() {
        return List.copyOf(requests);
    }

    /** Returns the requests that came after the last round. */
    synchronized List<String> late() {
        return List.copyOf(late);
    }

    synchronized List<String> stillExpected() {
        return rounds.stream().flatMap(List::stream).toList();
    }

    private Mono<Void> trip(String request) {
        return Mono.fromFuture(() -> arrive(request), /* suppressCancel= */ true)
                .publishOn(Schedulers.parallel())
                .timeout(PATIENCE, Mono.error(() -> new AssertionError(stall())));
    }

    /** The command prints only the beginning of a long message. */
    private synchronized String stall() {
        return "these did not come: " + rounds.peek() + ", after "
                + requests.subList(Math.max(0, requests.size() - 20), requests.size());
    }

    private synchronized CompletableFuture<Void> arrive(String request) {
        // A backup lists the WAL until its last segment has arrived. How often depends on the archiver.
        if (request.matches("LIST .*/wal/.*/") && requests.contains(request)) {
            return CompletableFuture.completedFuture(null);
        }
        requests.add(request);
        if (request.matches(passed)) {
            return CompletableFuture.completedFuture(null);
        }
        List<String> expected = rounds.peek();
        if (expected == null) {
            late.add(request);
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> ofThisRound = answers;
        expected.stream().filter(request::matches).findFirst().ifPresent(expected::remove);
        if (expected.isEmpty()) {
            rounds.remove();
            answers = new CompletableFuture<>();
            ofThisRound.complete(null);
        }
        return ofThisRound;
    }

    @Override
    public Mono<PutOutcome> putIfAbsent(ObjectName name, ObjectBody body) {
        return trip("PUT " + name).then(super.putIfAbsent(name, body));
    }

    @Override
    public Mono<PutOutcome> putInPartsIfAbsent(ObjectName name, ObjectBody body) {
        return trip("PUT " + name).then(super.putInPartsIfAbsent(name, body));
    }

    @Override
    public Flux<ByteBuf> get(ObjectName name) {
        return trip("GET " + name).thenMany(super.get(name));
    }

    @Override
    public Flux<ByteBuf> get(ObjectName name, ByteRange range) {
        return trip("GET " + name + " " + range.offset() + "+" + range.length()).thenMany(super.get(name, range));
    }

    @Override
    public Mono<StoredObject> stat(ObjectName name) {
        return trip("HEAD " + name).then(super.stat(name));
    }

    @Override
    public Flux<StoredObject> list(String prefix) {
        return trip("LIST " + prefix).thenMany(super.list(prefix));
    }

    @Override
    public Flux<StoredObject> list(String prefix, String after) {
        return trip("LIST " + prefix + " after " + after).thenMany(super.list(prefix, after));
    }

    @Override
    public Mono<Void> delete(ObjectName name) {
        return trip("DELETE " + name).then(super.delete(name));
    }

    @Override
    public Mono<Void> deleteAll(List<ObjectName> names) {
        return trip("DELETE " + names).then(super.deleteAll(names));
    }
}
