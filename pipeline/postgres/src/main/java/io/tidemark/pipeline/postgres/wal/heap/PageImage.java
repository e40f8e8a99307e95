package io.tidemark.pipeline.postgres.wal.heap;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import io.tidemark.pipeline.postgres.wal.BlockImage;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * Restores a page from its image in the log, for all compression methods of {@code wal_compression}.
 *
 * <p>Source: PostgreSQL 15 to 19, RestoreBlockImage (xlogreader.c) and pglz_decompress (pg_lzcompress.c); LZ4 Block Format
 * Description.
 */
final class PageImage {
    /** The largest page size of PostgreSQL. */
    private static final int MOST_BYTES = 32 << 10;

    private PageImage() {}

    /**
     * @param stored the image in the record
     * @return empty if it is damaged
     */
    static Optional<ByteBuffer> page(BlockImage image, ByteBuffer stored) {
        byte[] in = new byte[stored.remaining()];
        stored.duplicate().get(in);
        byte[] found = new byte[MOST_BYTES];
        int length;
        try {
            length = switch (image.compression()) {
                case NONE -> {
                    System.arraycopy(in, 0, found, 0, in.length);
                    yield in.length;
                }
                case PGLZ -> pglz(in, found);
                case LZ4 -> lz4(in, found);
                case ZSTD -> (int) Zstd.decompressByteArray(found, 0, found.length, in, 0, in.length);
            };
        } catch (ZstdException | IndexOutOfBoundsException damaged) {
            return Optional.empty();
        }
        int hole = image.holeLength();
        if (image.holeOffset() > length || length + hole > MOST_BYTES) {
            return Optional.empty();
        }
        System.arraycopy(found, image.holeOffset(), found, image.holeOffset() + hole, length - image.holeOffset());
        Arrays.fill(found, image.holeOffset(), image.holeOffset() + hole, (byte) 0);
        return Optional.of(ByteBuffer.wrap(found, 0, length + hole));
    }

    /** Each byte of flags is followed by eight items: a literal byte, or a distance and a length. */
    private static int pglz(byte[] in, byte[] out) {
        int from = 0;
        int to = 0;
        while (from < in.length) {
            int flags = in[from++];
            for (int bit = 0; bit < 8 && from < in.length; bit++, flags >>= 1) {
                if ((flags & 1) == 0) {
                    out[to++] = in[from++];
                    continue;
                }
                int distance = (in[from] & 0xf0) << 4 | in[from + 1] & 0xff;
                int length = (in[from] & 0x0f) + 3;
                from += 2;
                if (length == 18) {
                    length += in[from++] & 0xff;
                }
                to = repeated(out, to, distance, length);
            }
        }
        return to;
    }

    /** The data consists of sequences: literal bytes, a distance and a length. The last sequence has only literal bytes. */
    private static int lz4(byte[] in, byte[] out) {
        int from = 0;
        int to = 0;
        while (from < in.length) {
            int token = in[from++] & 0xff;
            int literals = token >> 4;
            if (literals == 15) {
                int more;
                do {
                    more = in[from++] & 0xff;
                    literals += more;
                } while (more == 255);
            }
            System.arraycopy(in, from, out, to, literals);
            from += literals;
            to += literals;
            if (from == in.length) {
                break;
            }
            int distance = in[from] & 0xff | (in[from + 1] & 0xff) << 8;
            from += 2;
            int length = (token & 15) + 4;
            if (length == 19) {
                int more;
                do {
                    more = in[from++] & 0xff;
                    length += more;
                } while (more == 255);
            }
            to = repeated(out, to, distance, length);
        }
        return to;
    }

    /** Copies byte by byte, because the source may overlap the result. */
    private static int repeated(byte[] out, int at, int distance, int length) {
        if (distance == 0 || distance > at) {
            throw new IndexOutOfBoundsException("a distance of " + distance + " at " + at);
        }
        for (int i = 0; i < length; i++) {
            out[at + i] = out[at + i - distance];
        }
        return at + length;
    }
}
