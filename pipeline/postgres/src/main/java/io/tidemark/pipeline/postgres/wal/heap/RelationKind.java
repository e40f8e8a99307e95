package io.tidemark.pipeline.postgres.wal.heap;

/** The kinds of relation in {@code pg_class.relkind}. */
public enum RelationKind {
    TABLE('r', "table"),
    PARTITIONED_TABLE('p', "partitioned table"),
    MATERIALIZED_VIEW('m', "materialized view"),
    VIEW('v', "view"),
    FOREIGN_TABLE('f', "foreign table"),
    SEQUENCE('S', "sequence"),
    INDEX('i', "index"),
    PARTITIONED_INDEX('I', "partitioned index"),
    /** Contains the long values of a table. */
    TOAST('t', "TOAST table"),
    COMPOSITE_TYPE('c', "composite type"),
    /** A kind that is not known, or that a later version has added. */
    OTHER('?', "relation");

    private final char letter;
    private final String word;

    RelationKind(char letter, String word) {
        this.letter = letter;
        this.word = word;
    }

    static RelationKind of(int letter) {
        for (RelationKind kind : values()) {
            if (kind.letter == letter) {
                return kind;
            }
        }
        return OTHER;
    }

    /** Whether the relation is a part of a table and is dropped with it. */
    public boolean isPart() {
        return this == INDEX || this == PARTITIONED_INDEX || this == TOAST;
    }

    @Override
    public String toString() {
        return word;
    }
}
