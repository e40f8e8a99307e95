package io.tidemark.pipeline.postgres.wal;

import java.util.List;
import java.util.Optional;

/**
 * A resource manager, by its number. {@link #toString} returns the name that pg_waldump prints.
 *
 * <p>Source: PostgreSQL 15 to 19, src/include/access/rmgrlist.h, rmgr.h.
 */
public record RmgrId(int number) {
    // This must come before the constants, because their constructor uses it.
    private static final List<String> NAMES = List.of(
            "XLOG",
            "Transaction",
            "Storage",
            "CLOG",
            "Database",
            "Tablespace",
            "MultiXact",
            "RelMap",
            "Standby",
            "Heap2",
            "Heap",
            "Btree",
            "Hash",
            "Gin",
            "Gist",
            "Sequence",
            "SPGist",
            "BRIN",
            "CommitTs",
            "ReplicationOrigin",
            "Generic",
            "LogicalMessage");
    private static final int FIRST_CUSTOM = 128;
    private static final int LAST = 255;

    public static final RmgrId XLOG = new RmgrId(0);
    public static final RmgrId XACT = new RmgrId(1);
    public static final RmgrId STORAGE = new RmgrId(2);
    public static final RmgrId CLOG = new RmgrId(3);
    public static final RmgrId DATABASE = new RmgrId(4);
    public static final RmgrId TABLESPACE = new RmgrId(5);
    public static final RmgrId MULTIXACT = new RmgrId(6);
    public static final RmgrId RELATION_MAP = new RmgrId(7);
    public static final RmgrId STANDBY = new RmgrId(8);
    public static final RmgrId HEAP = new RmgrId(10);
    public static final RmgrId BTREE = new RmgrId(11);
    /**
     * The resource manager of pg_tde.
     *
     * <p>Source: pg_tde 2.2.0, src/include/access/pg_tde_xlog.h.
     */
    public static final RmgrId TDE = new RmgrId(140);

    /** Whether a server can write records with this number. */
    static boolean isPossible(int number) {
        return number >= 0 && number < NAMES.size() || number >= FIRST_CUSTOM && number <= LAST;
    }

    public RmgrId {
        if (!isPossible(number)) {
            throw new IllegalArgumentException("invalid resource manager: " + number);
        }
    }

    /** Parses the name that {@link #toString} returns, in upper or lower case. */
    public static Optional<RmgrId> named(String name) {
        for (int number = 0; number <= LAST; number++) {
            if (isPossible(number) && new RmgrId(number).toString().equalsIgnoreCase(name)) {
                return Optional.of(new RmgrId(number));
            }
        }
        return Optional.empty();
    }

    /** Returns the names of PostgreSQL's own resource managers, in the order of their numbers. */
    public static List<String> names() {
        return NAMES;
    }

    @Override
    public String toString() {
        return number < NAMES.size() ? NAMES.get(number) : "custom" + number;
    }
}
