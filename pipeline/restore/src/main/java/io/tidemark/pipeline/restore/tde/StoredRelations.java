package io.tidemark.pipeline.restore.tde;

import io.tidemark.crypto.postgres.RelFileLocator;
import java.util.Arrays;

/**
 * The relations of which the backup has a file, also those without encryption: an empty relation consists of zeros, so nobody
 * can see whether pg_tde encrypts it.
 *
 * <p>Clusters have many relations, so each takes only eight bytes. The tablespace is not stored. If two relations are mixed up,
 * the restore only asks for a key that it does not need.
 */
final class StoredRelations {
    private long[] packed = new long[1 << 6];
    private int count;
    private boolean sorted = true;

    void add(RelFileLocator relation) {
        long one = packed(relation);
        // the files of a relation often follow each other
        if (count > 0 && packed[count - 1] == one) {
            return;
        }
        if (count == packed.length) {
            packed = Arrays.copyOf(packed, 2 * count);
        }
        packed[count++] = one;
        sorted = false;
    }

    synchronized boolean has(RelFileLocator relation) {
        if (!sorted) {
            Arrays.sort(packed, 0, count);
            sorted = true;
        }
        return Arrays.binarySearch(packed, 0, count, packed(relation)) >= 0;
    }

    private static long packed(RelFileLocator relation) {
        return relation.database() << 32 | relation.relation();
    }
}
