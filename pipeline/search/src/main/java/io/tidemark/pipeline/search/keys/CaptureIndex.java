package io.tidemark.pipeline.search.keys;

import static io.tidemark.pipeline.base.control.Await.awaitEach;

import io.tidemark.pipeline.keys.tde.PrincipalKeyUse;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.heads.IndexDocument;
import io.tidemark.pipeline.repository.catalog.layout.CaptureName;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import io.tidemark.pipeline.repository.catalog.text.JsonLines;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import io.tidemark.pipeline.search.keys.AuditedSystem.Capture;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoredObject;
import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Remembers which principal keys the captures of a system name, so that an overview need not read each of them. It holds no key. {@code keys
 * audit}, which says what may be destroyed, does not use it. One use.
 */
final class CaptureIndex {
    /** The index is written again when it lacks so many captures. */
    private static final int MOST_NEW = 8;

    private final IndexDocument document;

    /** By the names, sizes and dates of a capture and of its internal keys. */
    private final Map<String, Capture> captures = new TreeMap<>();

    private int added;

    /** @param most how many captures are read at most; the others are left out */
    CaptureIndex(Repository repository, SystemIdentifier system, int most) {
        this(repository, system, 0, most);
    }

    /** Adds new captures to the index. It reads none of them until there are enough. */
    static void update(Repository repository, SystemIdentifier system, int most, Instant now) {
        new CaptureIndex(repository, system, MOST_NEW, most).keep(now);
    }

    private CaptureIndex(Repository repository, SystemIdentifier system, int least, int most) {
        this.document = new IndexDocument(repository.objects(), "captures/" + system);
        Map<String, String> versions = new HashMap<>();
        List<StoredObject> listed = new ArrayList<>();
        // This prefix also has the internal keys, which may be stored later than their capture.
        awaitEach(
                repository.store().list(system + "/tde"),
                object -> ObjectNames.parse(object.name()).ifPresent(name -> {
                    KeyAudit.requireBounded(listed.size());
                    versions.merge(
                            name.original()
                                    .objectName()
                                    .value()
                                    .replace(ObjectNames.captureKeysPrefix(system), ObjectNames.capturePrefix(system)),
                            IndexDocument.version(object),
                            (one, other) -> one + " " + other);
                    if (name instanceof CatalogName.Capture) {
                        listed.add(object);
                    }
                }));
        Function<ObjectName, String> key = name -> name + " " + versions.get(name.value());
        if (listed.size() >= MOST_NEW) {
            document.read(lines -> lines.collect(
                            Collectors.toMap(json -> json.text("version"), CaptureIndex::capture, (one, same) -> one)))
                    .ifPresent(captures::putAll);
        }
        captures.keySet()
                .retainAll(listed.stream().map(StoredObject::name).map(key).collect(Collectors.toSet()));
        listed.removeIf(object -> captures.containsKey(key.apply(object.name())));
        if (listed.size() < least) {
            return;
        }
        for (Capture read :
                new CaptureReading(repository, system).captures(listed.subList(0, Math.min(most, listed.size())))) {
            captures.put(key.apply(ObjectNames.capture(system, read.node(), read.name())), read);
            added += read.problem() == null ? 1 : 0;
        }
    }

    Captured captured() {
        KnownKeys keys = new KnownKeys();
        captures.values().forEach(capture -> capture.principals().values().forEach(keys::add));
        return Captured.of(List.copyOf(captures.values()), keys);
    }

    private void keep(Instant now) {
        if (added < MOST_NEW) {
            return;
        }
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        captures.forEach((version, capture) -> {
            if (capture.problem() == null) {
                text.writeBytes(line(version, capture));
            }
        });
        document.replace(text.toByteArray(), now);
    }

    private static byte[] line(String version, Capture capture) {
        return JsonLines.line(out -> {
            out.name("version")
                    .value(version)
                    .name("node")
                    .value(capture.node().name())
                    .name("capture")
                    .value(capture.name().toString())
                    .name("written")
                    .value(UtcTime.format(capture.written()));
            out.name("files").beginArray();
            for (String file : capture.principals().keySet()) {
                out.value(file);
            }
            out.endArray().name("principals").beginArray();
            for (PrincipalKeyUse use : capture.principals().values()) {
                out.jsonValue(use.json().toString());
            }
            out.endArray().name("locked").beginArray();
            for (String file : capture.locked()) {
                out.value(file);
            }
            out.endArray().name("walBaseIvs").beginArray();
            for (String iv : new TreeSet<>(capture.walBaseIvs())) {
                out.value(iv);
            }
            out.endArray().name("leftOver").beginArray();
            for (String file : new TreeSet<>(capture.leftOver())) {
                out.value(file);
            }
            out.endArray();
        });
    }

    private static Capture capture(JsonFields json) {
        List<String> files = json.texts("files", text -> text);
        List<PrincipalKeyUse> uses = json.array("principals").asList().stream()
                .flatMap(use -> PrincipalKeyUse.read(use).stream())
                .toList();
        if (files.size() != uses.size()) {
            throw new IllegalArgumentException("a key file has no principal key");
        }
        SortedMap<String, PrincipalKeyUse> principals = new TreeMap<>();
        for (int i = 0; i < files.size(); i++) {
            principals.put(files.get(i), uses.get(i));
        }
        return new Capture(
                json.parsed("node", Node::new),
                json.parsed("capture", CaptureName::new),
                json.time("written"),
                principals,
                new TreeSet<>(json.texts("locked", text -> text)),
                Set.copyOf(json.texts("walBaseIvs", text -> text)),
                // The lines of earlier builds do not have this field.
                json.has("leftOver") ? Set.copyOf(json.texts("leftOver", text -> text)) : Set.of(),
                null);
    }
}
