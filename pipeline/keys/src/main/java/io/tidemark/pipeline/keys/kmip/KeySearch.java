package io.tidemark.pipeline.keys.kmip;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.keyset.CheckValue;
import io.tidemark.kmip.KmipException;
import io.tidemark.kmip.UniqueIdentifier;
import io.tidemark.kmip.message.operation.Locate;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.KeyReference;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Finds and fetches the key that a reference means. A name can belong to no key, to one, or to several. */
final class KeySearch {
    private static final int MOST_SHOWN = 16;
    private static final String NOT_PROVEN = "a different key from the one expected";
    private static final String NAMESAKES_HINT =
            "pg_tde does not start if two keys have its name. Find out which one is in use, and rename the "
                    + "others. Do not destroy one while there are backups that need it";

    private final KmipAccess server;
    private final KeyReading reading;
    private final KmipRefusals refusals;
    private final EventLog events;
    private final Set<UniqueIdentifier> told = ConcurrentHashMap.newKeySet();

    /** @param events receives a warning if several keys have the name of a key that pg_tde uses */
    KeySearch(KmipAccess server, KeyReading reading, KmipRefusals refusals, EventLog events) {
        this.server = server;
        this.reading = reading;
        this.refusals = refusals;
        this.events = events;
    }

    /** Returns the key, which is given. Fails with {@code KmipException} and {@link KeysFailed}. */
    Mono<FetchedKey> fetch(KeyReference reference) {
        String id = reference.uniqueIdentifier();
        if (id == null) {
            return byName(reference);
        }
        Mono<FetchedKey> asked = Mono.defer(() -> checked(identifier(id), reference));
        if (reference.key() == null || reference.check() == null) {
            return asked;
        }
        // If the key server was installed anew, its keys have other identifiers, and the old identifier may belong to
        // another key.
        KeyReference anyOfTheName = KeyReference.named(reference.key()).withCheck(reference.check());
        return asked.onErrorResume(
                KeySearch::isAboutThisObject,
                there -> byName(anyOfTheName).onErrorMap(failure -> isTransient(failure) ? failure : there));
    }

    /** Returns the identifier. If it is impossible, no server can have such a key. */
    static UniqueIdentifier identifier(String id) {
        try {
            return new UniqueIdentifier(id);
        } catch (IllegalArgumentException impossible) {
            throw new KeysFailed(Reason.ABSENT, "a key's identifier is impossible", null, impossible);
        }
    }

    private Mono<FetchedKey> byName(KeyReference reference) {
        return located(reference).flatMap(ids -> switch (ids.size()) {
            case 0 -> none(reference);
            case 1 -> checked(ids.get(0), reference);
            default -> several(ids, reference);
        });
    }

    /**
     * Returns all keys with this name, which is cut as pg_tde cuts it. A faulty server may return other keys too, so their
     * names are checked later.
     */
    Mono<List<UniqueIdentifier>> located(KeyReference reference) {
        String name = reference.key();
        return name == null
                ? Mono.error(() -> new KeysFailed(
                        Reason.ABSENT, "a key at a KMIP server has a name, and none was given", null, null))
                : all(Locate.pgTdeKey(name), reference);
    }

    /** Searches again for more results if the first search may have been incomplete. The server does not say whether it was. */
    private Mono<List<UniqueIdentifier>> all(Locate first, KeyReference reference) {
        Locate more = first.further();
        return server.ask(first)
                .flatMap(ids -> first.isFull(ids) ? server.ask(more) : Mono.just(ids))
                .doOnNext(ids -> {
                    if (more.isFull(ids)) {
                        throw new KeysFailed(
                                Reason.AMBIGUOUS,
                                "there are " + ids.size() + " keys of the name \"" + reference.key()
                                        + "\", and perhaps more",
                                "a server returns no more than that in one answer: name another key, or rename those that nobody needs",
                                null);
                    }
                });
    }

    /** Returns the failure for a name that no usable key has. */
    <T> Mono<T> none(KeyReference reference) {
        return hidden(reference)
                .<T>flatMap(hidden -> Mono.error(hidden.failure(null)))
                .switchIfEmpty(
                        Mono.defer(() -> refusals.absent(reference, null, null).flatMap(Mono::error)));
    }

    /** Returns an archived or destroyed key with this name; empty if the server knows none. */
    Mono<HiddenKey> hidden(KeyReference reference) {
        return HiddenKey.find(String.valueOf(reference.key()), server::ask);
    }

    private Mono<FetchedKey> checked(UniqueIdentifier id, KeyReference reference) {
        return reading.read(id, reference).map(key -> {
            CheckValue expected = reference.check();
            if (expected != null && !expected.equals(key.check())) {
                key.close();
                throw new KeysFailed(
                        Reason.WRONG,
                        KeyReading.identified(reference.key(), id).described() + " has check value " + key.check()
                                + ", expected " + expected,
                        "was it replaced or re-keyed at the server? Then the new key has the name, and the old one can "
                                + "still be found by its identifier",
                        null);
            }
            return key;
        });
    }

    private Mono<FetchedKey> several(List<UniqueIdentifier> ids, KeyReference reference) {
        return Flux.fromIterable(ids)
                .transform(inTurn(id -> candidate(id, reference), 1))
                .collectList()
                .flatMap(candidates -> {
                    Candidate chosen = chosen(candidates, reference);
                    // The chosen key is fetched again, because none was kept in memory during the comparison.
                    return chosen == null
                            ? Mono.error(undecided(candidates, reference))
                            : checked(chosen.id(), reference.withCheck(chosen.check()))
                                    .doOnNext(key -> warn(candidates, chosen, reference));
                });
    }

    /**
     * Warns once for each key: pg_tde does not start if two keys have its name. Only references to keys of pg_tde have a proof.
     */
    private void warn(List<Candidate> candidates, Candidate chosen, KeyReference reference) {
        if (reference.proof() != null && told.add(chosen.id())) {
            List<String> others = candidates.stream()
                    .map(candidate -> candidate.id().toString())
                    .filter(id -> !id.equals(chosen.id().toString()))
                    .toList();
            KeyReference right = KeyReading.identified(reference.key(), chosen.id());
            events.report(Event.of(KmipKeyEvent.NAMESAKES)
                    .with("provider", server.settings().name())
                    .with("key", right.described())
                    .with("others", some(others)));
        }
    }

    /**
     * One of several keys with the same name.
     *
     * @param check null if the server did not return the key
     * @param why why the server did not return it, or why it is not the right one; null if it may be
     */
    private record Candidate(
            UniqueIdentifier id,
            @Nullable CheckValue check,
            @Nullable String why) {}

    private Mono<Candidate> candidate(UniqueIdentifier id, KeyReference reference) {
        return reading.read(id, reference)
                .map(key -> {
                    try (key) {
                        return new Candidate(id, key.check(), reference.isProvenBy(key.bytes()) ? null : NOT_PROVEN);
                    }
                })
                .onErrorResume(
                        KeySearch::isAboutThisObject,
                        failure -> Mono.just(new Candidate(id, null, String.valueOf(failure.getMessage()))));
    }

    /**
     * Returns the right key; null if that cannot be decided. Several objects may contain the same key, for example if it was
     * registered twice. The order of the server means nothing.
     */
    private static @Nullable Candidate chosen(List<Candidate> candidates, KeyReference reference) {
        CheckValue expected = reference.check();
        boolean oneKey = candidates.stream().map(Candidate::check).distinct().count() == 1;
        if (expected == null && reference.proof() == null && !oneKey) {
            return null;
        }
        return candidates.stream()
                .filter(candidate -> candidate.why() == null)
                .filter(candidate -> expected == null || expected.equals(candidate.check()))
                .min(Comparator.comparing(candidate -> candidate.id().value()))
                .orElse(null);
    }

    private static KeysFailed undecided(List<Candidate> candidates, KeyReference reference) {
        List<String> found = new ArrayList<>();
        for (Candidate one : candidates) {
            CheckValue check = one.check();
            found.add(one.id()
                    + (check == null ? " (not given out: " + one.why() + ")" : " (check value " + check + ")"));
        }
        String there = candidates.size() + " keys of the name \"" + reference.key() + "\": " + some(found);
        CheckValue expected = reference.check();
        if (expected != null) {
            return new KeysFailed(Reason.WRONG, there + "; expected check value " + expected, null, null);
        }
        long tried = candidates.stream().filter(one -> one.check() != null).count();
        return reference.proof() == null
                ? new KeysFailed(
                        Reason.AMBIGUOUS, there + ", and it is not known which one is meant", NAMESAKES_HINT, null)
                : new KeysFailed(
                        Reason.WRONG,
                        there + "; " + tried + " were tried, and none matches the signature",
                        NAMESAKES_HINT,
                        null);
    }

    /** Joins the first items of a list, so that a message does not become too long. */
    static String some(List<String> found) {
        int left = found.size() - MOST_SHOWN;
        return left <= 0
                ? String.join(", ", found)
                : String.join(", ", found.subList(0, MOST_SHOWN)) + " and " + left + " more";
    }

    /** Returns whether the failure is only about this object. Then another key with the same name may be the right one. */
    static boolean isAboutThisObject(Throwable failure) {
        if (failure instanceof KmipException kmip) {
            return switch (kmip.kind()) {
                case KEY_NOT_FOUND, NOT_PERMITTED, WRONG_LIFECYCLE_STATE -> true;
                case SERVER_REFUSED, UNREACHABLE, TLS_REFUSED, PROTOCOL_VIOLATION, TIMED_OUT, FILES_UNUSABLE -> false;
            };
        }
        return failure instanceof KeysFailed;
    }

    private static boolean isTransient(Throwable failure) {
        return failure instanceof KmipException kmip && kmip.isTransient();
    }
}
