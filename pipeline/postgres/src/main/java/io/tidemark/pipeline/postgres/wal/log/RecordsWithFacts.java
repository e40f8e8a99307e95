package io.tidemark.pipeline.postgres.wal.log;

import io.tidemark.pipeline.postgres.wal.RowChange;
import io.tidemark.pipeline.postgres.wal.SelectiveReading.Wanted;
import io.tidemark.pipeline.postgres.wal.XactOperation;
import io.tidemark.pipeline.postgres.wal.log.LogFacts.Part;
import java.util.Set;

/**
 * Decides by a record's header whether {@link LogFacts} need its content. This is called for every record that is archived.
 *
 * <p>Source: PostgreSQL 15 to 19, src/include/access/rmgrlist.h, src/include/catalog/pg_control.h, xact.h.
 */
final class RecordsWithFacts {
    private static final int XLOG = 0;
    private static final int TRANSACTION = 1;
    private static final int STORAGE = 2;
    private static final int DATABASE = 4;
    private static final int TABLESPACE = 5;
    private static final int STANDBY = 8;
    private static final int HEAP2 = 9;
    private static final int HEAP = 10;
    private static final int BTREE = 11;

    /** XLOG_FPI. */
    private static final int PAGE_IMAGES = 0xB0;

    private static final Set<Part> NONE = Set.of();
    private static final Set<Part> CHECKPOINTS = Set.of(Part.CHECKPOINTS, Part.NEW_TIMELINES);
    private static final Set<Part> PARAMETERS = Set.of(Part.PARAMETERS);
    private static final Set<Part> RESTORE_POINTS = Set.of(Part.RESTORE_POINTS);
    private static final Set<Part> NEW_TIMELINES = Set.of(Part.NEW_TIMELINES);
    private static final Set<Part> ENDS = Set.of(Part.ENDS);
    private static final Set<Part> REMOVALS = Set.of(Part.ENDS, Part.REMOVALS);
    private static final Set<Part> DATABASE_REMOVALS = Set.of(Part.DATABASE_REMOVALS);
    private static final Set<Part> TABLESPACE_CHANGES = Set.of(Part.TABLESPACE_CHANGES);
    private static final Set<Part> NAMES = Set.of(Part.NAMES);

    private RecordsWithFacts() {}

    static Wanted wanted(int resourceManager, int operation) {
        if (resourceManager == XLOG && operation == PAGE_IMAGES) {
            // Only the first block is needed, which is read before a record is dropped.
            return Wanted.NAMES;
        }
        return switch (resourceManager) {
            case STORAGE -> operation == RelationLengths.TRUNCATE ? Wanted.ALL : Wanted.NOTHING;
            case HEAP, BTREE -> Wanted.NAMES;
            // Of an insert of many rows only the file is needed, which is read before a record is dropped.
            case HEAP2 -> RowChange.Kind.of(resourceManager, operation) == null ? Wanted.NOTHING : Wanted.NAMES;
            // These records say which relations a transaction has locked.
            case STANDBY -> operation == 0x00 ? Wanted.ALL : Wanted.NOTHING;
            default -> parts(resourceManager, operation) == NONE ? Wanted.NOTHING : Wanted.ALL;
        };
    }

    /** Returns the parts of the facts that a record of this kind may contribute to. */
    static Set<Part> parts(int resourceManager, int operation) {
        return switch (resourceManager) {
            case XLOG -> ofTheLog(operation);
            case TRANSACTION -> ofTransactions(operation);
            case DATABASE -> operation == 0x20 ? DATABASE_REMOVALS : NONE;
            case TABLESPACE -> TABLESPACE_CHANGES;
            case HEAP, BTREE -> NAMES;
            default -> NONE;
        };
    }

    private static Set<Part> ofTheLog(int operation) {
        return switch (operation) {
            case 0x00, 0x10 -> CHECKPOINTS;
            case 0x60 -> PARAMETERS;
            case 0x70 -> RESTORE_POINTS;
            case 0x90 -> NEW_TIMELINES;
            default -> NONE;
        };
    }

    /** Commits and aborts, also of prepared transactions. */
    private static Set<Part> ofTransactions(int operation) {
        return switch (XactOperation.of(TRANSACTION, operation)) {
            // Only a commit with flags can remove something.
            case COMMIT -> (operation & XactOperation.HAS_FLAGS) == 0 ? ENDS : REMOVALS;
            case ABORT -> ENDS;
            default -> NONE;
        };
    }
}
