package io.tidemark.pipeline.postgres.wal.heap;

import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A row of {@code pg_class}, {@code pg_namespace} or {@code pg_database}.
 *
 * @param relation null for a schema or a database
 */
public record CatalogRow(long oid, String name, @Nullable Relation relation) {
    private static final int NAME_BYTES = 64;

    /** Before PostgreSQL 18, pg_class has one column less. */
    private static final int ALL_FROZEN_SINCE = 18;

    private static final int SCHEMA_AT = 4 + NAME_BYTES;
    private static final int METHOD_AT = 84;
    private static final int FILE_AT = 88;
    private static final int TABLESPACE_AT = 92;
    private static final int PAGES_AT = 96;
    private static final int PERSISTENCE_AT = 114;
    private static final int KIND_AT = 115;
    private static final int REWRITES_AT = 128;

    /**
     * @param schema OID
     * @param tablespace 0 for the database's own tablespace
     * @param file number of the relation's file; 0 if it has none, and for the few catalogs in {@code pg_filenode.map}
     * @param rewrites if this relation is the new copy that VACUUM FULL or a similar command makes, the OID of the original;
     *     otherwise 0. The two exchange their files, then the copy is dropped.
     */
    public record Relation(long schema, RelationKind kind, long tablespace, long file, long rewrites) {}

    /**
     * Reads a row of {@code pg_class}; empty for a temporary relation, or if the row is too short.
     *
     * @param row its columns
     */
    public static Optional<CatalogRow> ofRelation(ByteBuffer row, int postgresMajor) {
        int more = postgresMajor < ALL_FROZEN_SINCE ? 0 : 4;
        if (row.remaining() < REWRITES_AT + more + 4) {
            return Optional.empty();
        }
        ByteBuffer in = row.slice().order(ByteOrder.LITTLE_ENDIAN);
        if (in.get(PERSISTENCE_AT + more) == 't') {
            return Optional.empty();
        }
        return Optional.of(new CatalogRow(
                oid(in, 0),
                name(in, 4),
                new Relation(
                        oid(in, SCHEMA_AT),
                        RelationKind.of(in.get(KIND_AT + more)),
                        oid(in, TABLESPACE_AT),
                        oid(in, FILE_AT),
                        oid(in, REWRITES_AT + more))));
    }

    /**
     * What a row of {@code pg_class} says about the file of a logged relation.
     *
     * @param tablespace 0 for the database's own tablespace
     * @param method OID of the access method; 0 for a sequence
     * @param pages {@code relpages}, the length at the last VACUUM or ANALYZE
     */
    public record LoggedFile(long tablespace, long number, long method, long pages) {
        /** Returns empty for a relation that is not logged, has no file, or has it in {@code pg_filenode.map}. */
        public static Optional<LoggedFile> of(ByteBuffer row, int postgresMajor) {
            int persistence = PERSISTENCE_AT + (postgresMajor < ALL_FROZEN_SINCE ? 0 : 4);
            ByteBuffer in = row.slice().order(ByteOrder.LITTLE_ENDIAN);
            return in.limit() <= persistence || in.get(persistence) != 'p' || oid(in, FILE_AT) == 0
                    ? Optional.empty()
                    : Optional.of(new LoggedFile(
                            oid(in, TABLESPACE_AT), oid(in, FILE_AT), oid(in, METHOD_AT), oid(in, PAGES_AT)));
        }
    }

    /**
     * Reads a row of {@code pg_namespace} or {@code pg_database}.
     *
     * @param row its columns
     */
    public static Optional<CatalogRow> ofOther(ByteBuffer row) {
        if (row.remaining() < SCHEMA_AT) {
            return Optional.empty();
        }
        ByteBuffer in = row.slice().order(ByteOrder.LITTLE_ENDIAN);
        return Optional.of(new CatalogRow(oid(in, 0), name(in, 4), null));
    }

    static long oid(ByteBuffer in, int at) {
        return Integer.toUnsignedLong(in.getInt(at));
    }

    /** The WAL does not say which encoding a database has. */
    private static String name(ByteBuffer in, int at) {
        byte[] name = new byte[NAME_BYTES];
        in.get(at, name);
        int length = 0;
        while (length < NAME_BYTES && name[length] != 0) {
            length++;
        }
        return ServerEncoding.guess(Arrays.copyOf(name, length));
    }
}
