package io.tidemark.pipeline.postgres.wal;

/**
 * What a record does to a transaction, as its header says. COMMIT PREPARED is a commit, and ROLLBACK PREPARED an abort.
 *
 * <p>Source: PostgreSQL 15 to 19, src/include/access/xact.h.
 */
public enum XactOperation {
    COMMIT,
    ABORT,
    PREPARE,
    ASSIGNMENT,
    INVALIDATIONS,
    /** A record about transactions that this version does not know. */
    UNKNOWN,
    /** A record of another resource manager. */
    NONE;

    /** The bits of the info in a header that name the operation. */
    public static final int MASK = 0x70;

    /** A bit of the header's info. Without it, a commit or an abort has only its time. */
    public static final int HAS_FLAGS = 0x80;

    // These flags say which parts follow in a commit or an abort.
    public static final int HAS_DATABASE = 0x1;
    public static final int HAS_SUBTRANSACTIONS = 0x2;
    public static final int HAS_RELATIONS = 0x4;
    public static final int HAS_INVALIDATIONS = 0x8;
    public static final int HAS_PREPARED = 0x10;
    public static final int HAS_ORIGIN = 0x20;
    public static final int HAS_GLOBAL_IDENTIFIER = 0x80;
    public static final int HAS_STATISTICS = 0x100;

    public static XactOperation of(WalRecord record) {
        return of(record.resourceManager().number(), record.info());
    }

    public static XactOperation of(int resourceManager, int info) {
        if (resourceManager != RmgrId.XACT.number()) {
            return NONE;
        }
        return switch (info & MASK) {
            case 0x00, 0x30 -> COMMIT;
            case 0x20, 0x40 -> ABORT;
            case 0x10 -> PREPARE;
            case 0x50 -> ASSIGNMENT;
            case 0x60 -> INVALIDATIONS;
            default -> UNKNOWN;
        };
    }

    public boolean isEnd() {
        return this == COMMIT || this == ABORT;
    }
}
