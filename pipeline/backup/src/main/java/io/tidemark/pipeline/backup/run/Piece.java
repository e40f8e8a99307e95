package io.tidemark.pipeline.backup.run;

import io.tidemark.pipeline.backup.run.SourceEntry.SourceFile;
import io.tidemark.pipeline.backup.tde.Encryption;
import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.catalog.manifest.PageSpan;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The unit in which a data directory is read, from disk or from a server: a chunk of a file, or an entry without content. */
public sealed interface Piece {
    /** An entry without content: a directory, a link or an empty file. */
    record Bare(SourceEntry entry, Evidence evidence) implements Piece {}

    /**
     * A file that has not changed since an earlier backup read it, so it is not read again.
     *
     * @param packs the packs that hold its chunks; empty until they are looked up
     */
    public record Untouched(SourceFile file, EarlierPages.Untouched earlier, Map<Integer, Long> packs)
            implements Piece {
        public Untouched {
            packs = Map.copyOf(packs);
        }

        public Evidence.Sent evidence() {
            return new Evidence.Sent(file.stat().size(), earlier.crc32c());
        }
    }

    /**
     * A chunk of a file. {@code ChunkWork} adds what was found and how it is to be stored.
     *
     * @param firstPage number of its first page in the file
     * @param length how many bytes were read into the slot. If a patch names no page, the slot is not used, and this may be the length of many chunks
     * @param end whether this is the file's last chunk
     * @param encryption how the bytes were encrypted when they were read
     * @param findings empty before the work
     * @param patch null if all pages were read
     */
    record Chunk(
            FileProgress file,
            ChunkSlot slot,
            long firstPage,
            int length,
            ChunkEnd end,
            Encryption encryption,
            Findings findings,
            @Nullable PagePatch patch)
            implements Piece {
        public static Chunk read(FileProgress file, ChunkSlot slot, long firstPage, int length, ChunkEnd end) {
            return new Chunk(file, slot, firstPage, length, end, Encryption.NONE, Findings.NONE, null);
        }

        /** Returns the same chunk, of which only the changed pages were read. If there are any, the slot has zeros in place of the others. */
        public Chunk only(PagePatch read) {
            return new Chunk(file, slot, firstPage, length, end, encryption, findings, read);
        }

        /** Returns the length of a file's next chunk. The bytes after the last whole page are a chunk of their own. */
        public static int nextLength(long left, int pageBytes) {
            long wholePages = left / pageBytes * pageBytes;
            return (int) Math.min(ChunkReference.MAX_CHUNK_BYTES, wholePages > 0 ? wholePages : left);
        }

        public Chunk under(Encryption found) {
            return new Chunk(file, slot, firstPage, length, end, found, findings, patch);
        }

        public Chunk with(Findings found) {
            return new Chunk(file, slot, firstPage, length, end, encryption, found, patch);
        }
    }

    /**
     * Pieces of whole small files, unchanged files and entries without content, in their order. They go from thread to thread together,
     * because such a change costs more than the work on one of them.
     */
    record Batch(List<Piece> pieces) implements Piece {}

    /** Returns the pieces of a batch, or else this piece. */
    default List<Piece> pieces() {
        return List.of(this);
    }

    /** How a chunk is stored. */
    sealed interface Storing {
        /** The chunk consists of zeros, so nothing is stored. */
        record Zeros() implements Storing {}

        /** @param packedLength length of the compressed bytes in the slot's packed array */
        record Whole(int packedLength) implements Storing {}

        /**
         * Earlier backups have some of the pages already.
         *
         * @param packedLength length of the compressed other pages; 0 if there are none. Before compression they are moved to
         *     the start of the slot's plain array
         */
        record Partly(PagePlan plan, int packedLength) implements Storing {}
    }

    /** What {@code ChunkWork} found out about a chunk. */
    final class Findings {
        static final Findings NONE = new Findings(new Storing.Zeros(), List.of(), new long[0], List.of());

        public final Storing storing;
        /** Pages, counted from the chunk's start, that were not encrypted although the file may be. */
        public final List<PageSpan> bare;
        /** One for each page. */
        public final long[] digests;
        /** Pages with a wrong checksum or an impossible header. */
        public final List<FailedPage> failed;

        public Findings(Storing storing, List<PageSpan> bare, long[] digests, List<FailedPage> failed) {
            this.storing = storing;
            this.bare = bare;
            this.digests = digests;
            this.failed = List.copyOf(failed);
        }
    }
}
