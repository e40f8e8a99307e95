package io.tidemark.pipeline.keys;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.CryptoException;
import io.tidemark.crypto.keyset.Generation;
import io.tidemark.crypto.keyset.SealingKeyset;
import io.tidemark.crypto.seal.SealingKey;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.RepositoryMarker;
import io.tidemark.pipeline.repository.catalog.SmallObject;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.StoredObject;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The spare copies of a repository's keyset. The generations in {@code keys/} are its oldest objects, so a rule that deletes by age takes them
 * first. A spare is as young as the last backup. Only {@code init} uses one. The methods block, unless they return a publisher.
 */
public final class KeysetSpares {
    static final String PUT_BACK =
            "`tidemark init`, with the same --set options, puts it back from a spare or from another repository";

    private static final Pattern NAME = Pattern.compile(ObjectNames.SPARES + "[0-9]{8}\\.[0-9]{8}T[0-9]{6}Z");
    private static final DateTimeFormatter STAMP =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private final KeysetAccess access;
    private final ObjectStore store;
    private final GenerationMemory memory;
    private final EventLog events;

    KeysetSpares(KeysetAccess access, ObjectStore store, GenerationMemory memory, EventLog events) {
        this.access = access;
        this.store = store;
        this.memory = memory;
        this.events = events;
    }

    /** Emits whether the store has a generation or a spare; false if it cannot be listed. */
    public static Mono<Boolean> hasAnyKeyset(ObjectStore store) {
        return store.list(ObjectNames.KEYS)
                .concatWith(store.list(ObjectNames.SPARES))
                .hasElements()
                .onErrorReturn(StoreException.class, false);
    }

    /** Emits the names, the highest generation and its newest spare first. */
    private static Flux<ObjectName> names(ObjectStore store) {
        return store.list(ObjectNames.SPARES)
                .map(StoredObject::name)
                .filter(name -> NAME.matcher(name.value()).matches())
                .sort(Comparator.comparing(ObjectName::value).reversed());
    }

    private static int generation(ObjectName name) {
        return Integer.parseInt(
                name.value().substring(ObjectNames.SPARES.length(), name.value().indexOf('.')));
    }

    /** Emits whether a spare is of a later generation than this one. */
    Mono<Boolean> hasAbove(int generation) {
        return names(store).any(name -> generation(name) > generation).onErrorReturn(StoreException.class, false);
    }

    /** Stores a fresh spare, and deletes the older ones if it may. A failure is only a warning. */
    public void renew(Repository repository, Instant now) {
        try {
            if (repository.keyring() instanceof RepositoryKeyring keyring) {
                var listed = await(Mono.zip(access.numbers(store), names(store).collectList()));
                if (isCurrent(keyring, listed.getT1())) {
                    replace(listed.getT2(), keyring.current(), now);
                }
            }
        } catch (StoreException | TidemarkException failure) {
            events.report(Event.of(KeysEvent.SPARE_NOT_STORED)
                    .with("repository", store.location())
                    .with("why", SystemWords.of(failure)));
        }
    }

    /** A generation that was pruned during a long backup must not come back. */
    private static boolean isCurrent(RepositoryKeyring keyring, List<Integer> numbers) {
        if (numbers.stream().noneMatch(number -> number > keyring.generation())) {
            return true;
        }
        awaitDone(keyring.refresh());
        return numbers.contains(keyring.generation());
    }

    private void replace(List<ObjectName> others, OpenedKeyset current, Instant now) {
        ObjectName name = ObjectName.of(String.format(
                Locale.ROOT,
                "%s%08d.%s",
                ObjectNames.SPARES,
                current.generation().number(),
                STAMP.format(now)));
        if (await(GenerationStore.put(store, name, current.text(), GenerationReader.MAX_BYTES))
                == GenerationStore.Outcome.TAKEN) {
            throw new IntegrityFailed("another object has the name " + name);
        }
        // Only lower names go, so two hosts never delete each other's spare.
        awaitDone(Flux.fromIterable(others)
                .filter(other -> other.value().compareTo(name.value()) < 0)
                .transform(inTurn(store::delete, 1))
                .onErrorComplete(StoreException.class));
    }

    /** Deletes the spares of earlier generations, and fails if one remains. */
    public void prune(int kept) {
        for (ObjectName name : awaitList(names(store).filter(one -> generation(one) < kept))) {
            try {
                awaitDone(store.delete(name));
            } catch (StoreException refused) {
                throw new StoreFailed(
                        "an old key still decrypts " + name + " in " + store.location() + ", which cannot be deleted: "
                                + refused.getMessage(),
                        "allow deleting below spare/, as deploy/policies/keys.json does, and run the command again",
                        refused);
            }
        }
    }

    /**
     * Puts the highest spare back into {@code keys/}, if that has lost it. Returns whether it did.
     *
     * @param marker of the repository; null if no object but a spare names its cluster
     * @throws RefusedForSafety if the repository has only spares, and none can be used
     */
    public boolean putBack(@Nullable RepositoryMarker marker) {
        List<Integer> numbers = await(access.numbers(store));
        List<String> refusals = new ArrayList<>();
        for (ObjectName name : awaitList(names(store).onErrorComplete(AccessRefused.class))) {
            try {
                if (numbers.stream().allMatch(number -> number < generation(name))) {
                    putBack(name, marker == null ? claimedBy(name) : marker);
                    return true;
                }
            } catch (IntegrityFailed | CryptoException | IllegalArgumentException unusable) {
                refusals.add(name + " is not put back: " + unusable.getMessage());
            }
        }
        if (numbers.isEmpty() && !refusals.isEmpty()) {
            throw new RefusedForSafety(
                    store.location() + " has lost its keyset, and " + refusals.get(0),
                    "compare the root and the key with the recovery sheet. If another repository has the keyset, remove spare/ here, and run init again");
        }
        refusals.forEach(why -> events.report(Event.of(KeysEvent.SPARE_REFUSED)
                .with("repository", store.location())
                .with("why", why)));
        return false;
    }

    private RepositoryMarker claimedBy(ObjectName name) {
        Generation claimed = Generation.parse(
                GenerationStore.array(await(SmallObject.read(store, name, GenerationReader.MAX_BYTES))));
        return RepositoryMarker.of(claimed.cluster(), "0".repeat(32), Instant.EPOCH);
    }

    private void putBack(ObjectName name, RepositoryMarker marker) {
        int used = await(memory.recall(marker.cluster(), store.location())).highest();
        if (generation(name) < used) {
            throw new IntegrityFailed("this host has used the later generation " + used);
        }
        GenerationReader.Reading reading = await(access.reader(store, marker).read(generation(name), name));
        if (reading instanceof GenerationReader.Invalid invalid) {
            throw new IntegrityFailed(invalid.problem().what());
        }
        try (GenerationReader.Valid spare = (GenerationReader.Valid) reading;
                OpenedKeyset present = awaitOptional(
                                access.open(store, marker).onErrorComplete(TidemarkException.class))
                        .orElse(null)) {
            // More identities may write a spare than a generation.
            if (present != null
                    && !(present.derivations()
                                    .rootHex()
                                    .equals(spare.derivations().rootHex())
                            && ids(spare.keyset()).containsAll(ids(present.keyset())))) {
                throw new IntegrityFailed(
                        "it lacks keys of generation " + present.generation().number());
            }
            awaitDone(GenerationStore.put(store, generation(name), GenerationStore.array(spare.text())));
        }
    }

    private static List<Long> ids(SealingKeyset keyset) {
        return keyset.newestFirst().stream().map(SealingKey::id).toList();
    }
}
