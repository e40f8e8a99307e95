package io.tidemark.pipeline.search.names;

import io.tidemark.pipeline.postgres.wal.heap.RelationKind;
import org.jspecify.annotations.Nullable;

/**
 * A relation or a database that lost its content, some of its rows, or a column.
 *
 * @param oid unsigned
 * @param schema null for a database, or if it is not known
 * @param name null if it is not known
 * @param schemaOid tells schemas apart that had the same name at different times; 0 if it is not known
 * @param rows how many rows were deleted or updated; 0 if the object was dropped or truncated
 * @param column null unless a column was dropped whose name is known
 */
public record RemovedObject(
        How how,
        long oid,
        RelationKind kind,
        @Nullable String schema,
        @Nullable String name,
        long schemaOid,
        long rows,
        @Nullable String column) {

    /** Begins the text for a database without a known name. */
    public static final String UNNAMED_DATABASE = "a database with OID ";

    /** For an object that keeps its columns. */
    public RemovedObject(
            How how,
            long oid,
            RelationKind kind,
            @Nullable String schema,
            @Nullable String name,
            long schemaOid,
            long rows) {
        this(how, oid, kind, schema, name, schemaOid, rows, null);
    }

    /** For an object that lost all its content. */
    public RemovedObject(
            How how, long oid, RelationKind kind, @Nullable String schema, @Nullable String name, long schemaOid) {
        this(how, oid, kind, schema, name, schemaOid, 0);
    }

    /** For an object whose schema is not known. */
    public RemovedObject(How how, long oid, RelationKind kind, @Nullable String schema, @Nullable String name) {
        this(how, oid, kind, schema, name, 0);
    }

    public enum How {
        DROPPED("dropped"),
        /** It still exists, but is empty. */
        TRUNCATED("truncated"),
        DATABASE_DROPPED("dropped"),
        ROWS_DELETED("deleted"),
        ROWS_UPDATED("updated"),
        COLUMN_DROPPED("dropped");

        private final String word;

        How(String word) {
            this.word = word;
        }

        public boolean isOfRows() {
            return this == ROWS_DELETED || this == ROWS_UPDATED;
        }

        @Override
        public String toString() {
            return word;
        }
    }

    /** Returns the name as SQL spells it, such as {@code shop.orders}; without a known name, a text with the OID. */
    @Override
    public String toString() {
        if (name == null && how.isOfRows()) {
            return "a table whose name is not known";
        }
        if (name == null) {
            return how == How.DATABASE_DROPPED
                    ? UNNAMED_DATABASE + oid + " whose name is not known"
                    : "a relation with OID " + oid + " whose name is not known";
        }
        return (column == null ? "" : "column " + SqlIdentifiers.quote(column) + " of ")
                + (schema == null ? "" : SqlIdentifiers.quote(schema) + ".")
                + SqlIdentifiers.quote(name);
    }
}
