package io.tidemark.pipeline.postgres.wal.rmgr;

import io.tidemark.pipeline.postgres.wal.LongEnd;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

/**
 * Tells from a commit which rows of system catalogs its transaction has changed. A commit has a message to the caches for each
 * of them, with the hash of the row's key.
 *
 * <p>Source: PostgreSQL 15 to 19, storage/sinval.h, SharedInvalCatcacheMsg; common/hashfn.h, murmurhash32.
 */
final class ChangedRows {

    private static final int MESSAGE_BYTES = 16;

    /** SHAREDINVALRELCACHE_ID. Such a message has an OID in place of the hash. */
    private static final int RELATION_CACHE = -2;

    private ChangedRows() {}

    /** Returns a test by OID whether the transaction has inserted, updated or deleted the row of an object. */
    static LongPredicate objects(WalRecord record, long database) {
        Set<Integer> hashes = of(record, database).stream().map(Message::hash).collect(Collectors.toSet());
        return areAllHeld(record) ? oid -> hashes.contains(hash((int) oid)) : oid -> true;
    }

    /** Returns a test by OID whether the transaction has changed the definition of a relation. */
    static LongPredicate relations(WalRecord record, long database) {
        Set<Long> changed = all(record, database).stream()
                .filter(Message::isOfRelation)
                .map(message -> Integer.toUnsignedLong(message.hash()))
                .collect(Collectors.toSet());
        return areAllHeld(record) ? changed::contains : oid -> true;
    }

    /** If not, the transaction may have changed any row. */
    static boolean areAllHeld(WalRecord record) {
        LongEnd shortened = record.longEnd();
        return shortened == null || shortened.hasAllInvalidations();
    }

    /** Tells one cache that the row with this hash of its key has changed. */
    record Message(int cache, long database, int hash) {
        boolean isOfRelation() {
            return cache == RELATION_CACHE;
        }
    }

    /** Returns the messages about rows of one database, in their order; none if the record is no commit. */
    static List<Message> of(WalRecord record, long database) {
        // Messages of other kinds have a negative number in their first byte.
        return all(record, database).stream()
                .filter(message -> message.cache() >= 0)
                .toList();
    }

    private static List<Message> all(WalRecord record, long database) {
        return all(record).stream()
                .filter(message -> message.database() == database)
                .toList();
    }

    /** Returns the messages of all kinds and databases. */
    static List<Message> all(WalRecord record) {
        if (!(MainData.of(record) instanceof XactData.Commit)) {
            return List.of();
        }
        List<Message> found = new ArrayList<>();
        Fields in = Fields.of(record);
        int messages = XactReader.untilInvalidations(record, in);
        for (int i = 0; i < messages; i++) {
            int cache = (byte) in.number("cache");
            long ofDatabase = in.unsigned("database");
            int hash = in.number("hash");
            in.skip("padding", MESSAGE_BYTES - 12);
            found.add(new Message(cache, ofDatabase, hash));
        }
        return found;
    }

    /** The last step of MurmurHash3. */
    static int hash(int oid) {
        int mixed = (oid ^ oid >>> 16) * 0x85ebca6b;
        mixed = (mixed ^ mixed >>> 13) * 0xc2b2ae35;
        return mixed ^ mixed >>> 16;
    }
}
