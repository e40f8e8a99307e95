package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.postgres.PostgresConnection;
import java.util.List;
import java.util.Locale;

/** A column of the key that tells the rows of a table apart: the primary key, or another one that cannot be null. */
public record TableKey(String name, String equality) {

    /** A type of an extension has its operator in another schema. */
    private static final String COLUMNS = """
            WITH chosen AS (
                SELECT * FROM pg_index i WHERE indrelid = %s AND indisunique AND indisvalid AND indpred IS NULL AND indexprs IS NULL
                    AND (SELECT amname FROM pg_class c JOIN pg_am a ON a.oid = c.relam WHERE c.oid = indexrelid) = 'btree'
                    AND NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = indrelid AND attnum = ANY (indkey[0:indnkeyatts - 1])
                        AND (NOT attnotnull OR attgenerated = 'v'
                            OR EXISTS (SELECT FROM pg_constraint WHERE conrelid = indrelid AND contype = 'n' AND NOT convalidated AND conkey[1] = attnum)))
                ORDER BY indisprimary DESC, indexrelid LIMIT 1)
            SELECT quote_ident(attname) AS name, format('OPERATOR(%%s.%%s)', oprnamespace::regnamespace, oprname) AS equality
            FROM chosen, generate_series(0, indnkeyatts - 1) k, pg_attribute, pg_opclass, pg_amop, pg_operator o
            WHERE attrelid = indrelid AND attnum = indkey[k] AND pg_opclass.oid = indclass[k] AND amopfamily = opcfamily
                AND amoplefttype = opcintype AND amoprighttype = opcintype AND amopstrategy = 3 AND o.oid = amopopr
            ORDER BY k""";

    /** Returns a query for the key's columns, quoted for SQL, with the operators of its index. */
    static String query(String oid) {
        return String.format(Locale.ROOT, COLUMNS, oid);
    }

    /**
     * Returns empty if the table has no key. Blocks.
     *
     * @param oid an expression
     */
    public static List<TableKey> of(PostgresConnection session, String oid) {
        return awaitList(session.rows(query(oid)).map(row -> new TableKey(value(row, 0), value(row, 1))));
    }
}
