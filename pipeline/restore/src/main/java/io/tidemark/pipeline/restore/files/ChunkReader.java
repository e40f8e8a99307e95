package io.tidemark.pipeline.restore.files;

import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.pack.PackReader;
import io.tidemark.pipeline.repository.catalog.pack.StoredChunks;
import io.tidemark.sinks.ObjectName;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Reads chunks from the packs in the repository, one alone or many with one request. */
public final class ChunkReader {
    /** How many chunks of one run are decompressed at the same time. Each takes at most 1 MiB. */
    public static final int EXPANDED_AT_ONCE = 2;

    private final PackReader packs;
    private final StoredChunks stored;
    private final Scheduler cpu;

    /** @param named the packs of the backup by their numbers */
    public ChunkReader(
            PackReader packs, SystemIdentifier system, Map<Integer, ManifestLine.Pack> named, Scheduler cpu) {
        this.packs = packs;
        this.stored = new StoredChunks(packs, system, named, cpu);
        this.cpu = cpu;
    }

    /** Reads one chunk, as {@link StoredChunks#read} describes. */
    Mono<byte[]> read(ChunkReference chunk) {
        return stored.read(chunk);
    }

    /** Reads many chunks, as {@link StoredChunks#readAll} describes. */
    <T> Mono<List<T>> readAll(List<ChunkReference> chunks, BiFunction<ChunkReference, byte[], T> use) {
        return stored.readAll(chunks, use);
    }

    /**
     * Gets and decrypts neighbouring chunks with one request.
     *
     * @param use gets their compressed frames, lent until the returned {@code Mono} completes. It must not read from the repository, because that
     *     could wait for itself
     */
    Mono<Void> getAndDecrypt(ChunkRun run, Function<byte[], Mono<Void>> use) {
        return Mono.defer(() -> {
            ManifestLine.Pack pack = stored.pack(run.pack());
            return packs.during(stored.nameOf(pack), run.range(), pack.objectLength(), use);
        });
    }

    /** Emits one chunk of these frames, on the CPU scheduler. The caller gives the buffer back to the memory. */
    Mono<ByteBuffer> expand(ChunkRun run, byte[] frames, ChunkReference chunk, ChunkMemory memory) {
        ObjectName pack = stored.nameOf(stored.pack(run.pack()));
        int at = Math.toIntExact(chunk.offset() - run.range().offset());
        return Mono.fromCallable(() -> StoredChunks.expanded(pack, chunk, frames, at, memory::take))
                .subscribeOn(cpu);
    }
}
