package io.tidemark.pipeline.backup.source;

import io.tidemark.crypto.postgres.Lsn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/** Writes a WAL summary as PostgreSQL does. {@code SummariesTest} among the scenarios reads those of real servers. */
final class MadeSummary {
    static final long NO_LIMIT = 0xFFFFFFFFL;
    private final ByteBuffer bytes =
            ByteBuffer.allocate(1 << 20).order(ByteOrder.LITTLE_ENDIAN).putInt(0x652b137b);

    /** Adds the main fork of a relation in database 5; relation 0 stands for the whole database. */
    MadeSummary main(long relation, long limit, int... blocks) {
        return fork(relation, 0, limit, blocks);
    }

    MadeSummary fork(long relation, int fork, long limit, int... blocks) {
        int ranges = Arrays.stream(blocks).map(block -> (block >> 16) + 1).max().orElse(0);
        bytes.putInt(1663)
                .putInt(5)
                .putInt((int) relation)
                .putInt(fork)
                .putInt((int) limit)
                .putInt(ranges);
        List<int[]> all = IntStream.range(0, ranges)
                .mapToObj(range -> Arrays.stream(blocks)
                        .filter(block -> block >> 16 == range)
                        .map(block -> block & 0xffff)
                        .toArray())
                .toList();
        all.forEach(range -> bytes.putShort((short) Math.min(4096, range.length)));
        for (int[] range : all) {
            if (range.length < 4096) {
                Arrays.stream(range).forEach(block -> bytes.putShort((short) block));
            } else {
                BitSet bitmap = new BitSet();
                Arrays.stream(range).forEach(bitmap::set);
                bytes.put(Arrays.copyOf(bitmap.toByteArray(), 8192));
            }
        }
        return this;
    }

    Path write(FakeCluster cluster, Lsn from, Lsn to) throws IOException {
        bytes.put(new byte[24]);
        CRC32C crc = new CRC32C();
        crc.update(bytes.array(), 0, bytes.position());
        bytes.putInt((int) crc.getValue());
        String name =
                String.format(Locale.ROOT, "pg_wal/summaries/00000001%016X%016X.summary", from.value(), to.value());
        cluster.write(name, Arrays.copyOf(bytes.array(), bytes.position()));
        return cluster.path(name);
    }
}
