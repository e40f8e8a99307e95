package io.tidemark.pipeline.repository.catalog.pack;

import com.github.luben.zstd.ZstdInputStream;
import io.tidemark.crypto.seal.SealGeometry;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.PackIndexLine;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.ObjectName;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import reactor.core.publisher.Mono;

/** The end of a pack: its metadata, and a line for each of its chunks and layouts, in their order. */
public record PackIndex(Facts facts, List<PackIndexLine> lines) {
    /** Fails as the store fails, and with {@link IntegrityFailed}. */
    public static Mono<PackIndex> read(SealedObjects objects, SystemIdentifier system, ManifestLine.Pack pack) {
        ObjectName name = ObjectNames.pack(system, pack.label(), pack.number());
        return objects.facts(name).flatMap(facts -> {
            long length = SealGeometry.plainLength(pack.objectLength());
            long offset = Math.min(length, facts.whole("index").orElse(length));
            return Buffers.bytes(objects.content(name, ByteRange.of(offset, length - offset), pack.objectLength()))
                    .map(end -> new PackIndex(facts, lines(pack, end)));
        });
    }

    private static List<PackIndexLine> lines(ManifestLine.Pack pack, byte[] end) {
        try (BufferedReader lines = new BufferedReader(
                new InputStreamReader(new ZstdInputStream(new ByteArrayInputStream(end)), StandardCharsets.UTF_8))) {
            List<PackIndexLine> all = lines.lines()
                    .map(line -> PackIndexLine.read(line.getBytes(StandardCharsets.UTF_8)))
                    .toList();
            if (all.stream()
                    .anyMatch(line -> line.in(pack.number()).end() > SealGeometry.plainLength(pack.objectLength()))) {
                throw new IllegalArgumentException("a chunk ends after the pack");
            }
            return all;
        } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
            throw new IntegrityFailed("the index of pack " + pack.label() + "/" + pack.number() + ": " + e, e);
        }
    }
}
