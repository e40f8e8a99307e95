package io.tidemark.pipeline.search.keys;

import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.sinks.SideBySide.sideBySide;

import com.google.gson.JsonObject;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.keys.tde.CaptureReader;
import io.tidemark.pipeline.keys.tde.Captures;
import io.tidemark.pipeline.keys.tde.InternalKeys;
import io.tidemark.pipeline.keys.tde.PrincipalKeyUse;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.search.keys.AuditedSystem.Capture;
import io.tidemark.sinks.StoredObject;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Reads every capture of a system completely, with its internal keys. This proves that the captures open. */
final class CaptureReading {
    /** Larger captures are read one at a time, because one of them may need some hundred MiB of memory once it is expanded. */
    private static final long LARGE_BYTES = 1 << 20;

    private final Repository repository;
    private final SystemIdentifier system;
    private final CaptureReader reader;

    CaptureReading(Repository repository, SystemIdentifier system) {
        this.repository = repository;
        this.system = system;
        this.reader = new CaptureReader(repository.objects(), system);
    }

    /** Returns all captures. If there are none, this costs one listing. */
    Captured all() {
        List<Read> all =
                readAll(awaitList(KeyAudit.bounded(repository.store().list(ObjectNames.capturePrefix(system)))));
        KnownKeys keys = new KnownKeys();
        for (Read read : all) {
            read.capture().principals().values().forEach(keys::add);
            keys.add(read.providers());
        }
        return Captured.of(all.stream().map(Read::capture).toList(), keys);
    }

    List<Capture> captures(List<StoredObject> objects) {
        return readAll(objects).stream().map(Read::capture).toList();
    }

    private List<Read> readAll(List<StoredObject> objects) {
        List<Read> all = awaitList(Flux.fromIterable(objects)
                .filter(object -> object.sizeBytes() <= LARGE_BYTES)
                .transform(sideBySide(this::read, KeyAudit.concurrency(repository))));
        objects.stream()
                .filter(object -> object.sizeBytes() > LARGE_BYTES)
                .forEach(object -> awaitOptional(read(object)).ifPresent(all::add));
        return all;
    }

    /** The result for one capture. */
    private record Read(Capture capture, Map<String, KnownKeys.Provider> providers) {}

    private Mono<Read> read(StoredObject object) {
        return ObjectNames.parse(object.name())
                .filter(CatalogName.Capture.class::isInstance)
                .map(name -> read(object, (CatalogName.Capture) name))
                .orElseGet(Mono::empty);
    }

    private Mono<Read> read(StoredObject object, CatalogName.Capture name) {
        return reader.facts(name.node(), name.capture())
                .flatMap(facts -> reader.files(name.node(), name.capture())
                        .flatMap(files -> locked(name, files)
                                .map(locked ->
                                        new Read(capture(name, facts, files, locked), KnownKeys.providersOf(files)))))
                .onErrorResume(
                        KeyAudit::isDamage,
                        damage -> Mono.just(new Read(
                                new Capture(
                                        name.node(),
                                        name.capture(),
                                        object.modified(),
                                        new TreeMap<>(),
                                        new TreeSet<>(),
                                        Set.of(),
                                        Set.of(),
                                        KeyAudit.message(object.name(), damage)),
                                Map.of())));
    }

    private Mono<SortedSet<String>> locked(CatalogName.Capture name, TdeFiles files) {
        return reader.keys(name.node(), name.capture())
                .defaultIfEmpty(InternalKeys.none())
                .map(keys -> {
                    try (keys) {
                        return keys.missingOf(files);
                    }
                });
    }

    private static Capture capture(CatalogName.Capture name, Facts facts, TdeFiles files, SortedSet<String> locked) {
        SortedMap<String, PrincipalKeyUse> principals = new TreeMap<>();
        if (facts.json().get("principal") instanceof JsonObject told) {
            for (String file : files.headers().keySet()) {
                PrincipalKeyUse.read(told.get(file)).ifPresent(use -> principals.put(file, use));
            }
        }
        if (!principals.keySet().containsAll(locked)) {
            throw new IntegrityFailed(name.objectName() + " does not say which principal keys it needs");
        }
        return new Capture(
                name.node(),
                name.capture(),
                KeyAudit.written(name.objectName(), facts),
                principals,
                locked,
                files.walBaseIvs(),
                Captures.leftOver(facts),
                null);
    }
}
