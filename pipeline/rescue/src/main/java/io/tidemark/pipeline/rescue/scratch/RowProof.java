package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import io.tidemark.pipeline.restore.holes.RowsOutOfReach;
import io.tidemark.pipeline.restore.plan.LostState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Proves that some tables hold all rows that an application gets from them. An export reads each table with COPY. An application reads with
 * SELECT, which also finds the rows of children, and those that an extension keeps elsewhere, as TimescaleDB does with compressed ones. So
 * the rows are counted in both ways. Blocks.
 */
public final class RowProof {
    /** Finds the topmost of the tables, each with all that a query of it reads. A partition that is being detached is not read. */
    private static final String TREES = """
        WITH RECURSIVE named AS (SELECT unnest(%s)::oid AS oid),
        links AS (SELECT inhrelid, inhparent FROM pg_inherits WHERE NOT inhdetachpending),
        tree (root, oid) AS (
            SELECT oid, oid FROM named WHERE NOT EXISTS (SELECT FROM links WHERE inhrelid = named.oid AND inhparent IN (TABLE named))
            UNION SELECT root, inhrelid FROM links JOIN tree ON inhparent = tree.oid)
        SELECT root::regclass, oid::regclass, relkind, oid IN (TABLE named), oid < 16384, (
            SELECT quote_ident(attname) FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND attgenerated = ''
            ORDER BY attnum LIMIT 1), oid::text AS number
        FROM tree JOIN pg_class c USING (oid) WHERE relpersistence <> 't' ORDER BY root, oid""";

    /** The planner looks into the functions of a partition key, and these may call others without their schema. */
    private static final String ALL_SCHEMAS = """
        SELECT set_config('search_path', string_agg(quote_ident(nspname), ', ' ORDER BY oid), true) FROM pg_namespace
        WHERE nspname !~ '^pg_(toast|temp)'""";

    private final String database;
    private final Map<String, List<Member>> trees = new LinkedHashMap<>();
    private final Map<String, Long> copied = new HashMap<>();
    private final Map<Long, Long> byOid = new HashMap<>();

    /** @param kind as in {@code pg_class.relkind} */
    private record Member(String name, String kind, boolean isExported) {}

    /**
     * Counts with COPY.
     *
     * @param tables those that are exported, by their names or OIDs
     */
    public RowProof(PostgresConnection session, String database, List<String> tables) {
        this.database = database;
        for (QueryResult.Row row :
                awaitList(session.rows(String.format(Locale.ROOT, TREES, ScriptText.relations(tables))))) {
            Member member =
                    new Member(value(row, 1), value(row, 2), value(row, 3).equals("t"));
            // No extension stores a catalog, and the reader's own role would change its rows.
            if (value(row, 4).equals("f")) {
                trees.computeIfAbsent(value(row, 0), root -> new ArrayList<>()).add(member);
            }
            if (member.isExported() && member.kind().equals("r") && !copied.containsKey(member.name())) {
                String column = row.text(5) == null ? "" : " (" + value(row, 5) + ")";
                copied.put(
                        member.name(),
                        await(session.query("COPY " + member.name() + column + " TO '/dev/null'"))
                                .affected());
                byOid.put(Long.valueOf(value(row, 6)), copied.getOrDefault(member.name(), 0L));
            }
        }
    }

    /** Returns how many rows the export must have. */
    public long rows() {
        return copied.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns how many of them one table has. */
    long rows(long oid) {
        return byOid.getOrDefault(oid, 0L);
    }

    /**
     * Counts with SELECT. This changes the search path for the rest of the transaction.
     *
     * @param reader a session of {@link TableReader}
     * @throws RowsOutOfReach if a table has other rows than the export
     */
    public void require(PostgresConnection reader) {
        awaitDone(reader.query(ALL_SCHEMAS));
        trees.forEach((root, members) -> {
            long exported = members.stream()
                    .mapToLong(member -> copied.getOrDefault(member.name(), 0L))
                    .sum();
            long selected = selected(reader, root, members);
            if (selected != exported) {
                List<String> others = members.stream()
                        .filter(member -> !member.isExported() && member.kind().equals("r"))
                        .map(Member::name)
                        .toList();
                // The search path of this session is not safe for more than counting.
                awaitDone(reader.query(ScriptText.SAFE_PATH));
                throw new RowsOutOfReach(
                        database,
                        StoredNames.shown(
                                reader,
                                root + " has " + Plural.of(selected, "row") + " at the target, but " + exported
                                        + " would come back: "
                                        + (others.isEmpty()
                                                ? "an extension stores this table in its own way"
                                                : "it has partitions or children in other schemas, "
                                                        + LostState.named(others))));
            }
        });
    }

    /** A query must never reach a foreign table, because the scratch server would connect to another server. */
    private static long selected(PostgresConnection reader, String root, List<Member> members) {
        if (members.stream().noneMatch(member -> member.kind().equals("f"))) {
            return count(reader, root);
        }
        return members.stream()
                .filter(member -> member.kind().equals("r"))
                .mapToLong(member -> count(reader, "ONLY " + member.name()))
                .sum();
    }

    private static long count(PostgresConnection reader, String table) {
        return Long.parseLong(value(
                await(reader.query("SELECT pg_catalog.count(*) FROM " + table)).single(), 0));
    }
}
