package io.tidemark.pipeline.restore.files;

import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.pipeline.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.catalog.pack.PackReader;
import io.tidemark.pipeline.catalog.pack.StoredChunks;
import io.tidemark.sinks.ObjectName;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import reactor.core.publisher.Flux;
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
     * Reads neighbouring chunks with one request.
     *
     * @param memory where the chunks are decompressed
     * @param use is called for each chunk on the CPU scheduler, for a few at once. The buffer is lent until the returned {@code
     *     Mono} completes. Must not read from the repository, because that could wait for itself
     */
    Mono<Void> read(ChunkRun run, ChunkMemory memory, BiFunction<ChunkReference, ByteBuffer, Mono<Void>> use) {
        return Mono.defer(() -> {
            ManifestLine.Pack pack = stored.pack(run.pack());
            ObjectName name = stored.nameOf(pack);
            return packs.during(
                    name,
                    run.range(),
                    pack.objectLength(),
                    frames -> Flux.fromIterable(run.chunks())
                            .transform(sideBySide(
                                    chunk -> expanded(name, chunk, frames, run, memory)
                                            .flatMap(plain -> use.apply(chunk, plain)
                                                    .doOnSuccess(used -> memory.giveBack(plain))),
                                    EXPANDED_AT_ONCE))
                            .then());
        });
    }

    private Mono<ByteBuffer> expanded(
            ObjectName pack, ChunkReference chunk, byte[] frames, ChunkRun run, ChunkMemory memory) {
        int at = Math.toIntExact(chunk.offset() - run.range().offset());
        return Mono.fromCallable(() -> StoredChunks.expanded(pack, chunk, frames, at, memory::take))
                .subscribeOn(cpu);
    }
}
