package io.tidemark.pipeline.catalog;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.pipeline.stage.Compress;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoredObject;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Finds out which system identifiers have objects in a repository. A major upgrade gives a cluster a new identifier, so one
 * repository can rightly have several. But two clusters that share a repository by mistake look just the same. Therefore a
 * person has to admit a new system before its first object is written.
 *
 * <p>An admission is the object {@code index/system/<sysid>}. It proves nothing and may be deleted: once a system has objects,
 * they admit it too.
 */
public final class Systems {
    private static final String ADMITTED = "system/";

    private Systems() {}

    /**
     * Returns the systems that have objects, ascending by their digits. It asks for the first object of some hundred prefixes
     * at most, however many objects there are. Fails with the store's errors.
     */
    public static Flux<SystemIdentifier> of(ObjectStore store) {
        return first(store, "")
                .flatMapMany(name -> system(name)
                        .map(found -> Flux.concat(Mono.just(found), beyond(store, found.toString(), 0)))
                        .orElseGet(Flux::empty));
    }

    /**
     * Completes if the system may write into the repository: the system has objects there, or no other system has, or it was
     * admitted. Otherwise fails with {@link IntegrityFailed}.
     */
    public static Mono<Void> requireAdmitted(ObjectStore store, SystemIdentifier ours) {
        return first(store, ours + "/")
                .switchIfEmpty(store.stat(admission(ours)).map(StoredObject::name))
                // Ignore objects of our own system: another archiver may have stored the first one since.
                .switchIfEmpty(Mono.defer(() -> first(store, "")
                                .filter(name -> system(name)
                                        .filter(found -> !found.equals(ours))
                                        .isPresent()))
                        .flatMap(other ->
                                Mono.error(refused(store, ours, system(other).orElseThrow()))))
                .then();
    }

    /** Does the same, but asks the store only if the host's memory does not know the answer, and remembers the result. */
    public static Mono<Void> requireAdmitted(Repository repository, SystemIdentifier ours, AdmissionMemory memory) {
        return memory.knows(repository.marker(), ours)
                .filter(known -> !known)
                .flatMap(unknown ->
                        requireAdmitted(repository.store(), ours).then(memory.remember(repository.marker(), ours)));
    }

    /**
     * Admits the system. Completes when the admission is durable.
     *
     * @param tool the name of this program, for the object's facts
     */
    public static Mono<Void> admit(
            Repository repository, SystemIdentifier system, Instant now, String tool, Scheduler cpu) {
        byte[] text = (system + "\n").getBytes(StandardCharsets.UTF_8);
        SealedBody body = SealedBody.ofBytes(
                ByteBuffer.wrap(text), digest -> Facts.of("index", digest, now, tool), new Compress(1, cpu));
        return repository.objects().put(admission(system), body).then();
    }

    /** Returns the name of the object that admits a system. */
    public static ObjectName admission(SystemIdentifier system) {
        return ObjectNames.index(ADMITTED + system);
    }

    private static IntegrityFailed refused(ObjectStore store, SystemIdentifier ours, SystemIdentifier other) {
        return new IntegrityFailed(
                store.location() + " holds objects of system " + other + " and none of " + ours
                        + ", the system identifier of this data directory",
                "two clusters must not share one root; after a major upgrade (pg_upgrade), or after initdb on purpose, "
                        + "run `tidemark init --new-system`");
    }

    /** Finds the systems whose digits agree with {@code found} up to {@code from} and are higher after that. */
    private static Flux<SystemIdentifier> beyond(ObjectStore store, String found, int from) {
        List<String> prefixes = new ArrayList<>();
        // Ask for the longest prefixes first, because they lead to the lowest identifiers.
        for (int position = found.length(); position >= from; position--) {
            char least = position == found.length() ? '0' : (char) (found.charAt(position) + 1);
            for (char digit = least; digit <= '9'; digit++) {
                prefixes.add(found.substring(0, position) + digit);
            }
        }
        return Flux.fromIterable(prefixes)
                .transform(inTurn(prefix -> first(store, prefix)
                        .flatMapMany(name -> system(name)
                                .map(next ->
                                        Flux.concat(Mono.just(next), beyond(store, next.toString(), prefix.length())))
                                .orElseGet(Flux::empty))));
    }

    private static Mono<ObjectName> first(ObjectStore store, String prefix) {
        return store.list(prefix).next().map(StoredObject::name);
    }

    /** Returns the system to which an object belongs; empty for keysets, the marker and the index. */
    public static Optional<SystemIdentifier> system(ObjectName name) {
        int slash = name.value().indexOf('/');
        String part = slash < 0 ? "" : name.value().substring(0, slash);
        return SystemIdentifier.isDecimal(part) ? Optional.of(SystemIdentifier.parse(part)) : Optional.empty();
    }
}
