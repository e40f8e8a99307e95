package io.tidemark.pipeline.restore.files;

import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.catalog.pack.StoredChunks;
import io.tidemark.sinks.ByteRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Chunks that lie next to each other in one pack, so that one request reads them all. Pure. */
public record ChunkRun(int pack, ByteRange range, List<ChunkReference> chunks) {
    public ChunkRun {
        chunks = List.copyOf(chunks);
    }

    /**
     * Puts chunks together to runs, in the order of the packs. No byte is read that belongs to none of the chunks.
     *
     * @param chunks in any order, each once
     * @param mostBytes the longest run; a single chunk may be longer
     */
    public static List<ChunkRun> of(Collection<ChunkReference> chunks, long mostBytes) {
        List<ChunkReference> sorted = new ArrayList<>(chunks);
        sorted.sort(StoredChunks.IN_PACKS);
        List<ChunkRun> runs = new ArrayList<>();
        int from = 0;
        for (int i = 1; i <= sorted.size(); i++) {
            if (i == sorted.size() || !goesOn(sorted.get(from), sorted.get(i - 1), sorted.get(i), mostBytes)) {
                runs.add(run(sorted.subList(from, i)));
                from = i;
            }
        }
        return runs;
    }

    private static boolean goesOn(ChunkReference first, ChunkReference last, ChunkReference next, long mostBytes) {
        return next.pack() == last.pack() && next.offset() == end(last) && end(next) - first.offset() <= mostBytes;
    }

    private static ChunkRun run(List<ChunkReference> chunks) {
        ChunkReference first = chunks.get(0);
        long end = end(chunks.get(chunks.size() - 1));
        return new ChunkRun(first.pack(), ByteRange.of(first.offset(), end - first.offset()), chunks);
    }

    private static long end(ChunkReference chunk) {
        return chunk.offset() + chunk.storedLength();
    }
}
