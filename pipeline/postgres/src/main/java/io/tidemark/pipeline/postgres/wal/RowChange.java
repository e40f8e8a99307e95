package io.tidemark.pipeline.postgres.wal;

import io.tidemark.crypto.postgres.RelFileLocator;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * What a record does to the rows of a table.
 *
 * <p>Source: PostgreSQL 15 to 19, src/include/access/heapam_xlog.h.
 *
 * @param rows how many rows; -1 if the record takes back the insert of an INSERT ... ON CONFLICT that has met a conflict
 * @param isMove whether an UPDATE moves the row to another partition. The next insert of the transaction is then the same row.
 */
public record RowChange(Kind kind, RelFileLocator file, int rows, boolean isMove) {

    private static final int HEAP2 = 9;
    private static final int HEAP = 10;
    private static final int OPERATIONS = 0x70;
    private static final int MULTI_INSERT = 0x50;
    private static final int ROWS_OF_MULTI_INSERT_AT = 2;
    private static final int FLAGS_OF_DELETE_AT = 7;
    private static final int TAKES_BACK = 0x08;
    private static final int MOVES = 0x10;
    private static final int LOCK_BITS_AT = 6;
    private static final int KEYS_UPDATED = 0x10;

    public enum Kind {
        INSERTED,
        UPDATED,
        DELETED;

        /** Returns what a record does according to its header; null if it changes no row. */
        public static @Nullable Kind of(int resourceManager, int operation) {
            if (resourceManager != HEAP) {
                return resourceManager == HEAP2 && (operation & OPERATIONS) == MULTI_INSERT ? INSERTED : null;
            }
            return switch (operation & OPERATIONS) {
                case 0x00 -> INSERTED;
                case 0x10 -> DELETED;
                case 0x20, 0x40 -> UPDATED;
                default -> null;
            };
        }
    }

    /** Returns whether the record of an UPDATE may change a column of a unique index. An earlier FOR UPDATE on the row looks the same. */
    public static boolean mayChangeKey(WalRecord record) {
        RowChange change = of(record);
        ByteBuffer main = record.mainData().slice();
        return change != null
                && change.kind() == Kind.UPDATED
                && (change.isMove() || main.limit() <= LOCK_BITS_AT || (main.get(LOCK_BITS_AT) & KEYS_UPDATED) != 0);
    }

    /** Returns null if the record changes no row. */
    public static @Nullable RowChange of(WalRecord record) {
        Kind kind = Kind.of(record.resourceManager().number(), record.operation());
        if (kind == null || record.blocks().isEmpty()) {
            return null;
        }
        RelFileLocator file = record.blocks().get(0).relation();
        ByteBuffer main = record.mainData().slice().order(ByteOrder.LITTLE_ENDIAN);
        if (record.resourceManager().number() == HEAP2) {
            return main.limit() < ROWS_OF_MULTI_INSERT_AT + Short.BYTES
                    ? null
                    : new RowChange(kind, file, main.getShort(ROWS_OF_MULTI_INSERT_AT) & 0xffff, /* isMove= */ false);
        }
        int flags = kind == Kind.DELETED && main.limit() > FLAGS_OF_DELETE_AT ? main.get(FLAGS_OF_DELETE_AT) : 0;
        if ((flags & TAKES_BACK) != 0) {
            return new RowChange(Kind.INSERTED, file, -1, /* isMove= */ false);
        }
        boolean isMove = (flags & MOVES) != 0;
        return new RowChange(isMove ? Kind.UPDATED : kind, file, 1, isMove);
    }
}
