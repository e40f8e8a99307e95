package io.tidemark.pipeline.wal.rmgr;

import io.tidemark.pipeline.wal.WalRecord;

/**
 * Tells from a commit which rows of system catalogs its transaction has changed. A commit has a message to the caches for each
 * of them, with the hash of the row's key.
 *
 * <p>Source: PostgreSQL 15 to 19, storage/sinval.h, SharedInvalCatcacheMsg; common/hashfn.h, murmurhash32.
 */
final class ChangedRows {

    private static final int MESSAGE_BYTES = 16;

    private ChangedRows() {}

    /** Whether the transaction has inserted, updated or deleted the row of the object with this OID. */
    static boolean include(WalRecord record, long database, long oid) {
        if (!(MainData.of(record) instanceof XactData.Commit)) {
            return false;
        }
        Fields in = new Fields(record.mainData());
        int messages = XactReader.untilInvalidations(record, in);
        for (int i = 0; i < messages; i++) {
            // Messages of other kinds have a negative number in their first byte.
            boolean isOfRow = (byte) in.number("cache") >= 0;
            long ofDatabase = in.unsigned("database");
            int hash = in.number("hash");
            in.skip("padding", MESSAGE_BYTES - 12);
            if (isOfRow && ofDatabase == database && hash == hash((int) oid)) {
                return true;
            }
        }
        return false;
    }

    /** The last step of MurmurHash3. */
    private static int hash(int oid) {
        int mixed = (oid ^ oid >>> 16) * 0x85ebca6b;
        mixed = (mixed ^ mixed >>> 13) * 0xc2b2ae35;
        return mixed ^ mixed >>> 16;
    }
}
