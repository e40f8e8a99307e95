package io.tidemark.pipeline.backup.source;

import io.tidemark.crypto.postgres.RelFileLocator;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The blocks of main forks that WAL has changed between two positions. Filled by one thread, then read by any. */
final class ChangedBlocks {
    /** A summary divides a fork into ranges of this many blocks. */
    static final int RANGE_BLOCKS = 1 << 16;
    /** What an entry of a map takes on the heap, about. */
    private static final int ENTRY_BYTES = 160;

    /** All blocks from this one on are new: the fork was truncated there, or created or dropped if it is 0. */
    private final Map<RelFileLocator, Long> limits = new HashMap<>();

    private final Map<Range, BitSet> blocks = new HashMap<>();
    /** Directories that were created or dropped as a whole. CREATE DATABASE with FILE_COPY logs nothing about their files. */
    private final Set<Database> databases = new HashSet<>();

    private final long mostBytes;
    private long bytes;

    private record Range(RelFileLocator relation, long number) {}

    private record Database(long tablespace, long oid) {}

    /** @param mostBytes how much of the heap this object may take */
    ChangedBlocks(long mostBytes) {
        this.mostBytes = mostBytes;
    }

    void database(long tablespace, long oid) throws UnusableSummaries {
        take(databases.add(new Database(tablespace, oid)) ? ENTRY_BYTES : 0);
    }

    void limit(RelFileLocator relation, long block) throws UnusableSummaries {
        take(limits.containsKey(relation) ? 0 : ENTRY_BYTES);
        limits.merge(relation, block, Math::min);
    }

    /** @param changed counted from the first block of the range; given */
    void add(RelFileLocator relation, long range, BitSet changed) throws UnusableSummaries {
        BitSet known = blocks.putIfAbsent(new Range(relation, range), changed);
        if (known == null) {
            take(ENTRY_BYTES + changed.size() / Byte.SIZE);
        } else {
            int before = known.size();
            known.or(changed);
            take((known.size() - before) / Byte.SIZE);
        }
    }

    private void take(long more) throws UnusableSummaries {
        bytes += more;
        if (bytes > mostBytes) {
            throw new UnusableSummaries("the list of changed blocks needs more than " + (mostBytes >> 10)
                    + " KiB, its share of limits.memory");
        }
    }

    /**
     * Returns which of these blocks of a main fork may have changed, counted from the first of them.
     *
     * @param first its number in the whole fork
     */
    BitSet among(RelFileLocator relation, long first, int count) {
        BitSet found = new BitSet(count);
        long limit = databases.contains(new Database(relation.tablespace(), relation.database()))
                ? 0
                : limits.getOrDefault(relation, Long.MAX_VALUE);
        if (limit < first + count) {
            found.set((int) Math.max(0, limit - first), count);
        }
        for (long range = first / RANGE_BLOCKS; range * RANGE_BLOCKS < first + count; range++) {
            BitSet named = blocks.get(new Range(relation, range));
            long shift = range * RANGE_BLOCKS - first;
            if (named != null) {
                for (int at = named.nextSetBit((int) Math.max(0, -shift));
                        at >= 0 && at + shift < count;
                        at = named.nextSetBit(at + 1)) {
                    found.set((int) (at + shift));
                }
            }
        }
        return found;
    }
}
