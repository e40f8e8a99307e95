package io.tidemark.pipeline.keys.tde;

import com.google.gson.JsonPrimitive;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.layout.CaptureName;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import io.tidemark.pipeline.repository.stage.tar.TarEntry;
import io.tidemark.pipeline.repository.stage.tar.TarStream;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Reads captures from one repository. */
public final class CaptureReader {
    private final SealedObjects objects;
    private final SystemIdentifier system;

    public CaptureReader(SealedObjects objects, SystemIdentifier system) {
        this.objects = objects;
        this.system = system;
    }

    /** Returns the captures of a node, ordered by time. */
    public Flux<CaptureName> of(Node node) {
        return objects.names(ObjectNames.capturePrefix(system) + node + "/")
                .mapNotNull(name -> ObjectNames.parse(name).orElse(null))
                .ofType(CatalogName.Capture.class)
                .map(CatalogName.Capture::capture);
    }

    /** Returns the captures of all nodes. */
    public Flux<CatalogName.Capture> all() {
        return objects.names(ObjectNames.capturePrefix(system))
                .mapNotNull(name -> ObjectNames.parse(name).orElse(null))
                .ofType(CatalogName.Capture.class);
    }

    /** Returns the capture that the metadata of a segment names; empty if pg_tde did not encrypt it. */
    public static Optional<CatalogName.Capture> named(SystemIdentifier system, Facts segment) {
        return segment.text("tdeCapture")
                .filter(CaptureName::isValid)
                .flatMap(capture -> segment.text("node")
                        .map(node -> new CatalogName.Capture(system, new Node(node), new CaptureName(capture))));
    }

    /**
     * Returns the files that a node had when it archived a segment; empty if it had no keys. A plain segment names no capture, but
     * archive-push has stored one before it.
     */
    public Mono<TdeFiles> filesAt(Facts segment) {
        return Mono.justOrEmpty(segment.text("node"))
                .map(Node::new)
                .flatMap(node -> Mono.justOrEmpty(segment.text("tdeCapture")
                                .filter(CaptureName::isValid)
                                .map(CaptureName::new))
                        .switchIfEmpty(Mono.justOrEmpty(segment.text("written"))
                                .map(UtcTime::parse)
                                .flatMap(written -> of(node).filter(
                                                capture -> !capture.time().isAfter(written))
                                        .takeLast(1)
                                        .next()))
                        .flatMap(capture -> files(node, capture)));
    }

    /** Returns the captures whose internal keys are stored too, ordered by time. */
    public Flux<CaptureName> keysOf(Node node) {
        return objects.names(ObjectNames.captureKeysPrefix(system) + node + "/")
                .mapNotNull(name -> ObjectNames.parse(name).orElse(null))
                .ofType(CatalogName.CaptureKeys.class)
                .map(CatalogName.CaptureKeys::capture);
    }

    /** Returns the facts of a capture, without its files. Fails with {@link ObjectMissing} if there is no such capture. */
    public Mono<Facts> facts(Node node, CaptureName capture) {
        return objects.facts(new CatalogName.Capture(system, node, capture).objectName());
    }

    /** Returns whether internal keys were stored with a capture. Captures of earlier builds do not say so. */
    public Mono<Boolean> hadKeys(Node node, CaptureName capture) {
        return facts(node, capture)
                .map(facts ->
                        facts.json().get(Captures.KEYS_KEPT) instanceof JsonPrimitive kept && kept.getAsBoolean());
    }

    /** Returns the files of a capture. Fails with {@link ObjectMissing} if there is no such capture. */
    public Mono<TdeFiles> files(Node node, CaptureName capture) {
        ObjectName name = new CatalogName.Capture(system, node, capture).objectName();
        return objects.smallFile(name, Captures.MOST_BYTES, facts -> requireKind(name, facts, Captures.KIND))
                .map(tar -> TdeFiles.of(members(name.value(), tar), capture.time()));
    }

    /**
     * Returns the internal keys of a capture, given. Empty if they were not stored, because the principal key was not available
     * or the configuration does not want it.
     */
    public Mono<InternalKeys> keys(Node node, CaptureName capture) {
        ObjectName name = new CatalogName.CaptureKeys(system, node, capture).objectName();
        return objects.smallFile(name, Captures.MOST_BYTES, facts -> requireKind(name, facts, Captures.KEYS_KIND))
                .map(lines -> {
                    try {
                        return InternalKeyLines.read(name.value(), lines.duplicate());
                    } finally {
                        wipe(lines);
                    }
                })
                .onErrorResume(ObjectMissing.class, notKept -> Mono.empty())
                .doOnDiscard(InternalKeys.class, InternalKeys::close);
    }

    private static void wipe(ByteBuffer lines) {
        if (!lines.isReadOnly()) {
            byte[] zeros = new byte[1 << 12];
            while (lines.hasRemaining()) {
                lines.put(zeros, 0, Math.min(zeros.length, lines.remaining()));
            }
        }
    }

    private static void requireKind(ObjectName name, Facts facts, String kind) {
        if (!facts.kind().equals(kind)) {
            throw new IntegrityFailed(name + " is of kind " + facts.kind() + ", expected " + kind);
        }
    }

    private static Map<String, byte[]> members(String where, ByteBuffer archive) {
        TarStream tar = new TarStream(where);
        Map<String, byte[]> members = new HashMap<>();
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        String name = "";
        for (TarStream.Found found = tar.next(archive); found != TarStream.Found.NOTHING; found = tar.next(archive)) {
            if (found == TarStream.Found.ENTRY) {
                TarEntry entry = tar.entry();
                name = new String(entry.name(), StandardCharsets.UTF_8);
                content.reset();
                members.put(name, new byte[0]);
            } else {
                byte[] part = new byte[tar.contentIn(archive)];
                archive.get(part);
                tar.took(part.length);
                content.writeBytes(part);
                members.put(name, content.toByteArray());
            }
        }
        tar.requireEnd();
        return members;
    }
}
