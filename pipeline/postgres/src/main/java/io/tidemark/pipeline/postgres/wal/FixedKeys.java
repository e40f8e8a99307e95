package io.tidemark.pipeline.postgres.wal;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.tde.keys.ProviderFile;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The principal keys and key providers that a restore has chosen for a server, and that replay must not change back. Not secret.
 * All buffers are read-only.
 *
 * @param databases the databases that have another principal key than on the origin. The value is the data of an ADD_PRINCIPAL_KEY
 *     record that gives them this key
 * @param records the positions of the known records about the keys of these databases. A segment may end before a record says which
 *     database it is about
 * @param places the offsets of the global providers that the restore has added for these keys
 * @param providers what a record of a key provider writes instead, by the position of the record
 */
public record FixedKeys(
        Map<Long, ByteBuffer> databases, Set<Lsn> records, Set<Long> places, Map<Lsn, ByteBuffer> providers) {
    public static final FixedKeys NONE = new FixedKeys(Map.of(), Set.of(), Set.of(), Map.of());

    /** @throws IllegalArgumentException if some data would not fit into its record */
    public FixedKeys {
        databases = checked(databases, SegmentRewriter.ADDED_KEY_BYTES);
        records = Set.copyOf(records);
        places = Set.copyOf(places);
        providers = checked(providers, ProviderFile.RECORD_BYTES);
    }

    private static <K> Map<K, ByteBuffer> checked(Map<K, ByteBuffer> data, int bytes) {
        Map<K, ByteBuffer> all = new HashMap<>();
        data.forEach((key, one) -> {
            if (one.remaining() != bytes) {
                throw new IllegalArgumentException(one.remaining() + " bytes for " + key + ", expected " + bytes);
            }
            all.put(key, one.slice().asReadOnlyBuffer());
        });
        return Map.copyOf(all);
    }

    public boolean isNone() {
        return equals(NONE);
    }
}
