package io.tidemark.pipeline.postgres.wal.rmgr;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.postgres.wal.Subtransactions;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Records about the end of transactions. Transaction IDs are unsigned 32 bits in a long.
 *
 * <p>Source: PostgreSQL 15 to 19, src/include/access/xact.h.
 */
public sealed interface XactData extends MainData {

    /** Returns a test by OID whether the record commits a transaction that may have inserted, updated or deleted the catalog row of an object. */
    static LongPredicate changedRows(WalRecord record, long database) {
        return ChangedRows.objects(record, database);
    }

    /** Returns a test by OID whether a commit may have changed the definition of a relation. */
    static LongPredicate changedRelations(WalRecord record, long database) {
        return ChangedRows.relations(record, database);
    }

    /**
     * Whether the record commits a transaction that has dropped a column.
     *
     * @param column its name, in the encoding of the database
     * @throws NotInThisVersion if the commit has too many messages to tell
     */
    static boolean dropsColumn(WalRecord record, long database, long table, byte[] column) {
        return DroppedColumns.include(record, database, table, column);
    }

    /**
     * Returns the same as {@link #droppedColumns}, if it is certain that there are no more.
     *
     * @throws NotInThisVersion if the commit has too many messages to tell
     */
    static Map<Table, SortedSet<Integer>> allDroppedColumns(WalRecord record) {
        return DroppedColumns.allIn(record);
    }

    /** Returns false only if the record commits no drop of a column. */
    static boolean mayDropColumns(WalRecord record) {
        return DroppedColumns.mayBeIn(record);
    }

    /** Returns the tables of which a commit is known to drop a column. It has only a hash of the column's name. */
    static Set<Table> tablesLosingColumns(WalRecord record) {
        return droppedColumns(record).keySet();
    }

    /** Returns the same tables, each with the numbers of the dropped columns. */
    static Map<Table, SortedSet<Integer>> droppedColumns(WalRecord record) {
        return DroppedColumns.in(record);
    }

    /**
     * Returns the relations whose rows in the catalogs a commit changes, each with the numbers of the columns that it adds, drops or alters in any way.
     * A relation may be there only because of ANALYZE. A commit with very many changes may have more.
     */
    static Map<Table, SortedSet<Integer>> changedColumns(WalRecord record) {
        return ChangedColumns.of(record);
    }

    /** A table by its OID and that of its database. */
    record Table(long database, long oid) {}

    /** The end of a transaction, or of a prepared one: then {@link Completion#prepared} says which. */
    record Commit(Completion completion) implements XactData {}

    /** The end of a transaction, or of a prepared one: then {@link Completion#prepared} says which. */
    record Abort(Completion completion) implements XactData {}

    /**
     * The common part of commits and aborts. See {@link EndRecord#hasAllRemovals} for very long lists.
     *
     * @param subtransactions that end with the transaction
     * @param droppedRelations whose files are removed with the commit or abort
     * @param droppedStatistics of objects that no longer exist after this
     * @param invalidations number of messages to caches; 0 in an abort
     * @param prepared null if the transaction was not prepared
     * @param origin null if the transaction was not replicated from another server
     */
    record Completion(
            Instant time,
            Subtransactions subtransactions,
            List<RelFileLocator> droppedRelations,
            List<Statistics> droppedStatistics,
            int invalidations,
            @Nullable Prepared prepared,
            @Nullable Origin origin) {
        public Completion {

            droppedRelations = List.copyOf(droppedRelations);
            droppedStatistics = List.copyOf(droppedStatistics);
        }
    }

    /**
     * The statistics of an object. They are dropped together with the object, and stay if only its files are replaced.
     *
     * @param kind the server's {@code PgStat_Kind}, such as {@link #RELATION}
     * @param database 0 for shared objects
     * @param object OID
     */
    record Statistics(int kind, long database, long object) {
        /** Tables, indexes, sequences and views. */
        public static final int RELATION = 2;
    }

    /**
     * A prepared transaction that is committed or aborted.
     *
     * @param globalIdentifier empty if the record does not contain it; it does with {@code wal_level} logical
     */
    record Prepared(long xid, String globalIdentifier) {}

    /** Position and time of the original commit of a replicated transaction. The record itself names the replication origin. */
    record Origin(Lsn lsn, Instant time) {}

    /**
     * PREPARE TRANSACTION.
     *
     * @param origin null if the transaction was not replicated from another server
     */
    record Prepare(
            long xid,
            String globalIdentifier,
            Instant time,
            long database,
            int subtransactions,
            int relationsDroppedByCommit,
            int relationsDroppedByAbort,
            @Nullable Origin origin)
            implements XactData {}

    /** Assigns subtransactions to their transaction. */
    record Assignment(long topLevelXid, int subtransactions) implements XactData {}

    /** Messages to caches, from a transaction that has not ended. */
    record Invalidations(int messages) implements XactData {}
}
