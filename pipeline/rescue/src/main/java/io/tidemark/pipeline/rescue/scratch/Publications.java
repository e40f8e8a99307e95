package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.postgres.SqlText.literal;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import io.tidemark.pipeline.postgres.SqlText;
import java.util.List;
import java.util.Locale;

/**
 * The places of tables and schemas in publications. A drop ends them, and pg_dump writes them only with a whole database.
 *
 * @param descriptions for people
 * @param statements each warns if its publication is gone, or is another role's
 */
public record Publications(List<String> descriptions, List<String> statements) {
    static final Publications NONE = new Publications(List.of(), List.of());

    /** PostgreSQL 19 also notes there which tables a publication leaves out. */
    static final String IS_MEMBER = "coalesce(to_jsonb(r) ->> 'prexcept', 'false') = 'false'";

    private static final String MEMBERS = """
        SELECT quote_ident(pubname), string_agg(member, ', ' ORDER BY member) FROM pg_publication p, LATERAL (
            SELECT concat('TABLE ONLY ', prrelid::regclass,
                (SELECT ' (' || string_agg(quote_ident(attname), ', ' ORDER BY attnum) || ')' FROM pg_attribute WHERE attrelid = prrelid AND attnum = ANY (prattrs)),
                ' WHERE (' || pg_get_expr(prqual, prrelid) || ')')
            FROM pg_publication_rel r WHERE prpubid = p.oid AND prrelid IN (SELECT oid FROM pg_class WHERE %s) AND %s
            UNION ALL SELECT 'TABLES IN SCHEMA ' || pnnspid::regnamespace FROM pg_publication_namespace
            WHERE pnpubid = p.oid AND pnnspid = ANY ('{%s}')) members (member)
        GROUP BY pubname ORDER BY 1""";

    private static final String ADD =
            "BEGIN ALTER PUBLICATION %s ADD %s; EXCEPTION WHEN OTHERS THEN RAISE WARNING 'the place in publication %% is not brought back: %%', %s, SQLERRM; END";

    /**
     * Blocks.
     *
     * @param tables a condition on {@code pg_class}
     * @param schemas their OIDs
     */
    public static Publications of(PostgresConnection session, String tables, List<String> schemas) {
        List<QueryResult.Row> rows = awaitList(
                session.rows(String.format(Locale.ROOT, MEMBERS, tables, IS_MEMBER, String.join(",", schemas))));
        return new Publications(
                rows.stream()
                        .map(row -> "the place in publication " + value(row, 0))
                        .toList(),
                rows.stream()
                        .map(row -> "DO "
                                + SqlText.dollarQuoted(String.format(
                                        Locale.ROOT, ADD, value(row, 0), value(row, 1), literal(value(row, 0)))))
                        .toList());
    }
}
