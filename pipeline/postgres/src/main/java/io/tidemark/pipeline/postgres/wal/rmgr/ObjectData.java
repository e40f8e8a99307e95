package io.tidemark.pipeline.postgres.wal.rmgr;

import java.util.List;

/**
 * Records that create or remove databases and tablespaces, and records with locks for standbys. OIDs and transaction IDs are
 * unsigned 32 bits in a long.
 *
 * <p>Source: PostgreSQL 15 to 19, src/include/commands/dbcommands_xlog.h, tablespace.h, src/include/storage/standbydefs.h.
 */
public sealed interface ObjectData extends MainData {

    /**
     * The directory of a database was made, by CREATE DATABASE or by a move to another tablespace.
     *
     * @param isFileCopy whether replay removes that directory and copies all its files anew, instead of reading them from the WAL
     */
    record CreateDatabase(long database, long tablespace, boolean isFileCopy) implements ObjectData {}

    /** Removes the files of a database. The transaction that drops it commits after this. */
    record DropDatabase(long database) implements ObjectData {}

    /** @param location its directory on the server that created it; empty for a directory below {@code pg_tblspc} */
    record CreateTablespace(long tablespace, String location) implements ObjectData {}

    record DropTablespace(long tablespace) implements ObjectData {}

    /** Relations were locked exclusively. Each DROP and TRUNCATE begins with that, and most ALTER TABLE. */
    record ExclusiveLocks(List<ExclusiveLock> locks) implements ObjectData {
        public ExclusiveLocks {
            locks = List.copyOf(locks);
        }
    }

    /**
     * @param xid the transaction or subtransaction that holds the lock
     * @param relation OID, which may differ from the number of the relation's file
     */
    record ExclusiveLock(long xid, long database, long relation) {}

    /** A record of another kind, whose content is not needed. */
    record Other() implements ObjectData {}
}
