package io.tidemark.pipeline.repository.catalog;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoredObject;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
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
     *
     * @param postgres the major version of our system, for the message; 0 if it is not known
     */
    public static Mono<Void> requireAdmitted(Repository repository, SystemIdentifier ours, int postgres) {
        return requireAdmitted(repository.store(), ours, postgres, other -> described(repository, other));
    }

    /** @param opening is used only for the text of a refusal, and may fail */
    public static Mono<Void> requireAdmitted(
            ObjectStore store, SystemIdentifier ours, int postgres, Mono<Repository> opening) {
        return requireAdmitted(
                store,
                ours,
                postgres,
                other -> Mono.usingWhen(
                        opening,
                        repository -> described(repository, other),
                        repository -> Mono.fromRunnable(repository::close)));
    }

    private static Mono<Void> requireAdmitted(
            ObjectStore store, SystemIdentifier ours, int postgres, Function<SystemIdentifier, Mono<String>> describe) {
        return first(store, ours + "/")
                .switchIfEmpty(store.stat(admission(ours)).map(StoredObject::name))
                // Ignore objects of our own system: another archiver may have stored the first one since.
                .switchIfEmpty(Mono.defer(() -> first(store, "")
                                .filter(name -> system(name)
                                        .filter(found -> !found.equals(ours))
                                        .isPresent()))
                        .map(name -> system(name).orElseThrow())
                        .flatMap(
                                other -> describe.apply(other).onErrorComplete().defaultIfEmpty(other.toString()))
                        .flatMap(other -> Mono.error(refused(store, ours, postgres, other))))
                .then();
    }

    /** Does the same, but asks the store only if the host's memory does not know the answer, and remembers the result. */
    public static Mono<Void> requireAdmitted(
            Repository repository, SystemIdentifier ours, int postgres, AdmissionMemory memory) {
        return memory.knows(repository.marker(), ours)
                .filter(known -> !known)
                .flatMap(unknown ->
                        requireAdmitted(repository, ours, postgres).then(memory.remember(repository.marker(), ours)));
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

    /**
     * Returns a system with its version and the time of its oldest WAL; empty if it has no WAL that can be read. Its end is left
     * out: that needs a listing of everything, and PostgreSQL repeats a refused archive_command several times a minute.
     */
    private static Mono<String> described(Repository repository, SystemIdentifier system) {
        SealedObjects objects = repository.objects();
        return objects.names(ObjectNames.walPrefix(system))
                .filter(name -> ObjectNames.walSegment(name) != null)
                .next()
                .flatMap(objects::facts)
                .flatMap(facts -> Mono.justOrEmpty(facts.text("written").map(written -> {
                    long postgres = facts.whole("postgres").orElse(0);
                    return system + " (" + (postgres == 0 ? "" : "PostgreSQL " + postgres + ", ") + "WAL since "
                            + TargetTime.print(
                                    UtcTime.parse(written).truncatedTo(ChronoUnit.SECONDS), ZoneId.systemDefault())
                            + ")";
                })));
    }

    private static IntegrityFailed refused(ObjectStore store, SystemIdentifier ours, int postgres, String other) {
        return new IntegrityFailed(
                store.location() + " holds objects of system " + other + " and none of " + ours
                        + (postgres == 0 ? "" : " (PostgreSQL " + postgres + ")")
                        + ", the system identifier of this data directory",
                "two clusters must not share one root; after a major upgrade (pg_upgrade), or after initdb on purpose, "
                        + "run `tidemark setup --new-system`; or, if data-directory names the new cluster, `tidemark init --new-system`");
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
