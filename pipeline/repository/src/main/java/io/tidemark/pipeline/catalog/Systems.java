package io.tidemark.pipeline.catalog;

import io.tidemark.pipeline.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.catalog.sealed.Facts;
import io.tidemark.pipeline.catalog.sealed.SealedBody;
import io.tidemark.pipeline.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.pipeline.stage.Compress;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoredObject;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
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
    public static final String ADMISSIONS = "index/system/";

    private static final int MOST_ADMISSIONS = 4;

    private Systems() {}

    /**
     * Returns the systems that have objects, ascending by their digits. Each costs one request,
     * however many objects there are. Fails with the store's errors.
     */
    public static Flux<SystemIdentifier> of(ObjectStore store) {
        // '0' sorts directly after the '/' that ends a system's digits.
        return firstAfter(store, "").expand(found -> firstAfter(store, found + "0"));
    }

    /** Digits sort before the names of all objects that belong to no system. */
    private static Mono<SystemIdentifier> firstAfter(ObjectStore store, String name) {
        return store.list("", name).next().flatMap(object -> Mono.justOrEmpty(system(object.name())));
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
     * Admits the system, or confirms it once more. Completes when the admission is durable.
     *
     * @param tool the name of this program, for the object's facts
     */
    public static Mono<Void> admit(
            Repository repository, SystemIdentifier system, Instant now, String tool, Scheduler cpu) {
        byte[] text = (system + "\n").getBytes(StandardCharsets.UTF_8);
        SealedBody body = SealedBody.ofBytes(
                ByteBuffer.wrap(text), digest -> Facts.of("index", digest, now, tool), new Compress(1, cpu));
        ObjectName again = ObjectName.of(admission(system).value() + "." + now.toEpochMilli());
        return repository
                .store()
                .stat(admission(system))
                .map(taken -> again)
                .defaultIfEmpty(admission(system))
                .flatMap(name -> repository.objects().put(name, body))
                .then();
    }

    /** Lists the newest objects that admit each system. Their times show when a person last called it production. */
    public static Mono<Map<SystemIdentifier, List<ObjectName>>> admissions(SealedObjects objects) {
        return objects.names(ADMISSIONS).onErrorComplete(AccessRefused.class).collect(TreeMap::new, (all, name) -> {
            String digits = name.value().substring(ADMISSIONS.length()).replaceFirst("\\.[0-9]+$", "");
            if (SystemIdentifier.isDecimal(digits)) {
                List<ObjectName> names = all.computeIfAbsent(SystemIdentifier.parse(digits), any -> new ArrayList<>());
                names.add(name);
                names.subList(0, Math.max(0, names.size() - MOST_ADMISSIONS)).clear();
            }
        });
    }

    /** Returns the name of the object that admits a system. */
    public static ObjectName admission(SystemIdentifier system) {
        return ObjectName.of(ADMISSIONS + system);
    }

    private static IntegrityFailed refused(ObjectStore store, SystemIdentifier ours, SystemIdentifier other) {
        return new IntegrityFailed(
                store.location() + " holds objects of system " + other + " and none of " + ours
                        + ", the system identifier of this data directory",
                "two clusters must not share one root; after a major upgrade (pg_upgrade), or after initdb on purpose, "
                        + "run `tidemark init --new-system`");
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
