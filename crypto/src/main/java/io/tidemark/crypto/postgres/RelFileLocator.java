package io.tidemark.crypto.postgres;

/**
 * Identifies the files of a relation by tablespace, database and relation number, each 32 bits unsigned. The database is 0 for
 * shared relations.
 *
 * <p>Source: PostgreSQL 17, src/include/storage/relfilelocator.h.
 */
public record RelFileLocator(long tablespace, long database, long relation) implements Comparable<RelFileLocator> {
    /** The OID of the tablespace {@code pg_default}, whose files are in the directory {@code base}. */
    public static final long DEFAULT_TABLESPACE = 1663;

    /** The OID of the tablespace {@code pg_global}, whose files are in the directory {@code global}. */
    public static final long GLOBAL_TABLESPACE = 1664;

    public RelFileLocator {
        requireOid("tablespace", tablespace, 1);
        requireOid("database", database, 0);
        requireOid("relation", relation, 1);
    }

    @Override
    public int compareTo(RelFileLocator other) {
        int byTablespace = Long.compare(tablespace, other.tablespace);
        if (byTablespace != 0) {
            return byTablespace;
        }
        int byDatabase = Long.compare(database, other.database);
        return byDatabase != 0 ? byDatabase : Long.compare(relation, other.relation);
    }

    /** Returns the form that PostgreSQL's tools print, {@code 1663/5/16432}. */
    @Override
    public String toString() {
        return tablespace + "/" + database + "/" + relation;
    }

    private static void requireOid(String what, long value, long least) {
        if (value < least || value > 0xFFFFFFFFL) {
            throw new IllegalArgumentException("invalid " + what + " oid: " + value);
        }
    }
}
