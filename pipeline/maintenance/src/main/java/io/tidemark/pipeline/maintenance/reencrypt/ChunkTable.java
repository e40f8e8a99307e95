package io.tidemark.pipeline.maintenance.reencrypt;

import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Says for the chunks and layouts of one pack where they are after re-encryption, and what digests their pages have under both keysets. */
final class ChunkTable {
    private static final int ROW_BYTES = 2 * (Long.BYTES + 2 * Integer.BYTES) + Integer.BYTES;
    private static final int ROW_ON_HEAP = 256;

    private final Map<ChunkReference, Row> rows = new LinkedHashMap<>();
    private int pages;

    /** @param digests two for each whole page: the old one, then the new one */
    record Row(ChunkReference moved, LongBuffer digests) {
        int pages() {
            return digests.capacity() / 2;
        }

        long oldDigest(int page) {
            return digests.get(2 * page);
        }

        long newDigest(int page) {
            return digests.get(2 * page + 1);
        }
    }

    void add(ChunkReference old, ChunkReference moved, LongBuffer digests) {
        rows.put(old, new Row(moved, digests));
        pages += digests.capacity() / 2;
    }

    /** Returns null for a chunk that was left out. */
    @Nullable
    Row row(ChunkReference old) {
        return rows.get(old);
    }

    long heapBytes() {
        return (long) rows.size() * ROW_ON_HEAP + 2L * Long.BYTES * pages;
    }

    byte[] write() {
        byte[] bytes = new byte[rows.size() * ROW_BYTES + 2 * Long.BYTES * pages];
        ByteBuffer out = ByteBuffer.wrap(bytes);
        rows.forEach((old, row) -> {
            for (ChunkReference chunk : List.of(old, row.moved())) {
                out.putLong(chunk.offset()).putInt(chunk.storedLength()).putInt(chunk.length());
            }
            out.putInt(row.pages());
            for (int page = 0; page < row.pages(); page++) {
                out.putLong(row.oldDigest(page)).putLong(row.newDigest(page));
            }
        });
        return bytes;
    }

    /** @param in what {@link #write} has made; the table keeps it */
    static ChunkTable read(int pack, ByteBuffer in) {
        ChunkTable table = new ChunkTable();
        while (in.hasRemaining()) {
            ChunkReference old = new ChunkReference(pack, in.getLong(), in.getInt(), in.getInt());
            ChunkReference moved = new ChunkReference(pack, in.getLong(), in.getInt(), in.getInt());
            int length = in.getInt() * 2 * Long.BYTES;
            table.add(old, moved, in.slice(in.position(), length).asLongBuffer());
            in.position(in.position() + length);
        }
        return table;
    }
}
