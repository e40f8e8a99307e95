package io.tidemark.pipeline.backup.parent;

import static io.tidemark.sinks.SideBySide.sideBySideInOrder;
import static java.util.Objects.requireNonNull;

import com.github.luben.zstd.ZstdInputStream;
import io.tidemark.crypto.seal.SealGeometry;
import io.tidemark.pipeline.catalog.layout.ObjectNames;
import io.tidemark.pipeline.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.catalog.manifest.ManifestLine.Pack;
import io.tidemark.pipeline.catalog.manifest.PackIndexLine;
import io.tidemark.pipeline.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.pipeline.failure.TidemarkException;
import io.tidemark.pipeline.stage.Buffers;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoreException;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Reads the index at the end of each pack, which says to which files its chunks belong. */
final class PackIndexes {
    private static final int AT_ONCE = 8;
    private static final int AHEAD = 256;

    private final SealedObjects objects;
    private final SystemIdentifier system;

    PackIndexes(SealedObjects objects, SystemIdentifier system) {
        this.objects = objects;
        this.system = system;
    }

    /** @param layout null for a chunk of the file's content. A layout is written after the file's last chunk, so the file is complete */
    private record Found(long hash, @Nullable ChunkReference layout) {}

    /**
     * Adds the layouts in these packs to the index; later packs replace earlier ones. Emits the number of layouts. An index that
     * cannot be read is skipped: then there is nothing to build on.
     */
    Mono<Long> into(FileIndex files, IndexRoom room, List<Pack> packs) {
        return Flux.fromIterable(packs)
                .transform(sideBySideInOrder(
                        pack -> lines(pack)
                                .filter(found -> found.layout() != null)
                                .onErrorComplete(PackIndexes::isExpected),
                        AT_ONCE))
                .publishOn(room.files(), AHEAD)
                .doOnNext(found -> files.put(found.hash(), FileIndex.Entry.of(requireNonNull(found.layout())), room))
                .count();
    }

    /** Makes the new backup read all files that have chunks in these packs. If an index cannot be read, it reads every file. */
    Mono<Void> readAgain(FileIndex files, IndexRoom room, Collection<Pack> packs) {
        return Flux.fromIterable(packs)
                .transform(sideBySideInOrder(this::lines, AT_ONCE))
                .publishOn(room.files(), AHEAD)
                .doOnNext(found -> files.forgetStamp(found.hash()))
                .then()
                .onErrorResume(PackIndexes::isExpected, unreadable -> Mono.fromRunnable(files::forgetStamps));
    }

    private Flux<Found> lines(Pack pack) {
        ObjectName name = ObjectNames.pack(system, pack.label(), pack.number());
        long length = SealGeometry.plainLength(pack.objectLength());
        return objects.facts(name)
                .map(facts -> facts.whole("index").orElse(length))
                .flatMap(offset -> Buffers.bytes(
                        objects.content(name, ByteRange.of(offset, length - offset), pack.objectLength())))
                .flatMapIterable(end -> lines(pack, end));
    }

    private static List<Found> lines(Pack pack, byte[] end) {
        try (BufferedReader lines = new BufferedReader(
                new InputStreamReader(new ZstdInputStream(new ByteArrayInputStream(end)), StandardCharsets.UTF_8))) {
            return lines.lines()
                    .map(line -> PackIndexLine.read(line.getBytes(StandardCharsets.UTF_8)))
                    .map(line -> new Found(
                            FileIndex.hash(line.path()),
                            line.what() instanceof PackIndexLine.Part.FileLayout
                                    ? new ChunkReference(
                                            pack.number(), line.offset(), line.storedLength(), line.length())
                                    : null))
                    .toList();
        } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
            throw new IntegrityFailed("the index of pack " + pack.label() + "/" + pack.number() + ": " + e, e);
        }
    }

    static boolean isExpected(Throwable error) {
        return error instanceof TidemarkException || error instanceof StoreException;
    }
}
