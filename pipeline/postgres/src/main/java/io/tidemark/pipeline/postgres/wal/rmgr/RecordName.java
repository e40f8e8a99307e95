package io.tidemark.pipeline.postgres.wal.rmgr;

import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.XactOperation;
import java.util.Locale;
import java.util.Map;

/**
 * Returns the names of kinds of records that PostgreSQL's own tools use, such as {@code INSERT+INIT} of the resource manager
 * Heap.
 *
 * <p>Source: PostgreSQL 15 to 19, src/backend/access/rmgrdesc; pg_tde 2.2.0, pg_tde_xlog.c.
 */
public final class RecordName {
    private static final int HEAP2 = 9;
    private static final int BRIN = 17;
    private static final int GENERIC = 20;
    /** With this bit, records of Heap, Heap2 and BRIN say that the page is created again. */
    private static final int INIT_PAGE = 0x80;

    private static final int PRUNE_RENAMED_SINCE = 17;

    /** For each resource manager, the names of its operations 0x00, 0x10, 0x20 and so on; "-" stands for an unused one. */
    private static final Map<Integer, String[]> NAMES = Map.ofEntries(
            names(
                    0,
                    "CHECKPOINT_SHUTDOWN CHECKPOINT_ONLINE NOOP NEXTOID SWITCH BACKUP_END PARAMETER_CHANGE RESTORE_POINT FPW_CHANGE "
                            + "END_OF_RECOVERY FPI_FOR_HINT FPI - OVERWRITE_CONTRECORD CHECKPOINT_REDO LOGICAL_DECODING_STATUS_CHANGE"),
            names(1, "COMMIT PREPARE ABORT COMMIT_PREPARED ABORT_PREPARED ASSIGNMENT INVALIDATION"),
            names(2, "- CREATE TRUNCATE"),
            names(3, "ZEROPAGE TRUNCATE"),
            names(4, "CREATE_FILE_COPY CREATE_WAL_LOG DROP"),
            names(5, "CREATE DROP"),
            names(6, "ZERO_OFF_PAGE ZERO_MEM_PAGE CREATE_ID TRUNCATE_ID"),
            names(7, "UPDATE"),
            names(8, "LOCK RUNNING_XACTS INVALIDATIONS"),
            names(
                    HEAP2,
                    "REWRITE PRUNE_ON_ACCESS PRUNE_VACUUM_SCAN PRUNE_VACUUM_CLEANUP VISIBLE MULTI_INSERT LOCK_UPDATED NEW_CID"),
            names(10, "INSERT DELETE UPDATE TRUNCATE HOT_UPDATE HEAP_CONFIRM LOCK INPLACE"),
            names(
                    11,
                    "INSERT_LEAF INSERT_UPPER INSERT_META SPLIT_L SPLIT_R INSERT_POST DEDUP DELETE UNLINK_PAGE UNLINK_PAGE_META "
                            + "NEWROOT MARK_PAGE_HALFDEAD VACUUM REUSE_PAGE META_CLEANUP"),
            names(
                    12,
                    "INIT_META_PAGE INIT_BITMAP_PAGE INSERT ADD_OVFL_PAGE SPLIT_ALLOCATE_PAGE SPLIT_PAGE SPLIT_COMPLETE "
                            + "MOVE_PAGE_CONTENTS SQUEEZE_PAGE DELETE SPLIT_CLEANUP UPDATE_META_PAGE VACUUM_ONE_PAGE"),
            names(
                    13,
                    "- CREATE_PTREE INSERT SPLIT VACUUM_PAGE DELETE_PAGE UPDATE_META_PAGE INSERT_LISTPAGE DELETE_LISTPAGE "
                            + "VACUUM_DATA_LEAF_PAGE"),
            names(14, "PAGE_UPDATE DELETE PAGE_REUSE PAGE_SPLIT - - PAGE_DELETE ASSIGN_LSN"),
            names(15, "LOG"),
            names(16, "- ADD_LEAF MOVE_LEAFS ADD_NODE SPLIT_TUPLE PICKSPLIT VACUUM_LEAF VACUUM_ROOT VACUUM_REDIRECT"),
            names(BRIN, "CREATE_INDEX INSERT UPDATE SAMEPAGE_UPDATE REVMAP_EXTEND DESUMMARIZE"),
            names(18, "ZEROPAGE TRUNCATE"),
            names(19, "SET DROP"),
            names(21, "MESSAGE"));

    private static final Map<String, String> BEFORE_17 = Map.of(
            "PRUNE_ON_ACCESS", "PRUNE",
            "PRUNE_VACUUM_SCAN", "VACUUM",
            "PRUNE_VACUUM_CLEANUP", "FREEZE_PAGE");

    private RecordName() {}

    private static Map.Entry<Integer, String[]> names(int resourceManager, String names) {
        return Map.entry(resourceManager, names.split(" "));
    }

    /** Returns the name; for an unknown kind, its number, such as {@code UNKNOWN (c0)}. */
    public static String of(WalRecord record) {
        int manager = record.resourceManager().number();
        if (manager == GENERIC) {
            return "Generic";
        }
        boolean marksPages = manager >= HEAP2 && manager <= HEAP2 + 1 || manager == BRIN;
        int operation = manager == 1 ? record.operation() & XactOperation.MASK : record.operation();
        boolean anew = marksPages && (operation & INIT_PAGE) != 0;
        String[] known = NAMES.getOrDefault(manager, new String[0]);
        int index = (anew ? operation & ~INIT_PAGE : operation) >> 4;
        if (index >= known.length || known[index].equals("-")) {
            return "UNKNOWN (" + Integer.toHexString(record.operation()) + ")";
        }
        String name = known[index];
        if (manager == HEAP2 && record.postgresMajor() < PRUNE_RENAMED_SINCE) {
            name = BEFORE_17.getOrDefault(name, name);
        }
        return (anew ? name + "+INIT" : name).toUpperCase(Locale.ROOT);
    }
}
