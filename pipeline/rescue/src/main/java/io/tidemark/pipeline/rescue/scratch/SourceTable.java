package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.postgres.SqlText.literal;
import static io.tidemark.pipeline.postgres.SqlText.quoted;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.search.names.WantedName;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A table of a scratch server whose rows are taken out.
 *
 * @param name with its schema, quoted for SQL
 * @param members the table itself, its partitions and the tables that inherit from it
 * @param columns those that can be loaded again, for SQL: generated ones are left out
 */
record SourceTable(String database, String name, List<Member> members, List<String> columns) {
    private static final String MEMBERS = """
  WITH RECURSIVE tree(oid, depth) AS (
      SELECT %s::pg_catalog.oid, 0 UNION SELECT inhrelid, depth + 1 FROM pg_catalog.pg_inherits JOIN tree ON inhparent = tree.oid
      WHERE NOT inhdetachpending)
  SELECT n.nspname, c.relname, c.relkind, c.relpersistence, coalesce(a.amname, ''), c.oid, EXISTS (
      SELECT FROM pg_catalog.pg_depend WHERE classid = c.tableoid AND objid = c.oid AND deptype = 'e')
  FROM (SELECT oid, min(depth) AS depth FROM tree GROUP BY oid) t
  JOIN pg_catalog.pg_class c ON c.oid = t.oid
  JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace
  LEFT JOIN pg_catalog.pg_am a ON a.oid = c.relam
  WHERE c.relpersistence <> 't'
  ORDER BY t.depth, c.oid""";

    /**
     * @param name with its schema, both always in double quotes. pg_dump then reads it as a name and not as a pattern
     * @param kind as in {@code pg_class.relkind}
     */
    record Member(String name, String kind, String persistence, String method, long oid, boolean isOfExtension) {}

    /**
     * Finds a table in the only database that has it.
     *
     * @param databases where it may be
     * @throws UsageError if there is none, or there are several
     */
    static SourceTable find(ScratchServer server, List<String> databases, WantedName wanted) {
        List<SourceTable> found = new ArrayList<>();
        for (String database : databases) {
            server.in(database, session -> oid(session, wanted).map(oid -> read(session, database, oid)))
                    .ifPresent(found::add);
        }
        if (found.isEmpty()) {
            throw new UsageError(
                    "there is no table " + wanted + " at the target, in "
                            + (databases.size() == 1 ? "database " : "the databases ") + String.join(", ", databases),
                    "a name without a schema refers to schema public. If the table was dropped before the target, choose an earlier one: --before 'drop table "
                            + wanted + "'");
        }
        if (found.size() > 1) {
            throw new UsageError(
                    "several databases have a table " + wanted + ": "
                            + found.stream().map(SourceTable::database).collect(Collectors.joining(", ")),
                    "name one: --database NAME");
        }
        return found.get(0);
    }

    private static Optional<String> oid(PostgresConnection session, WantedName wanted) {
        for (String schema : StoredNames.spellings(session, String.valueOf(wanted.schema()))) {
            for (String name : StoredNames.spellings(session, String.valueOf(wanted.name()))) {
                String query =
                        "SELECT c.oid FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE n.nspname = "
                                + literal(schema) + " AND c.relname = " + literal(name);
                List<String> oids = awaitList(session.rows(query).map(row -> value(row, 0)));
                if (!oids.isEmpty()) {
                    return Optional.of(oids.get(0));
                }
            }
        }
        return Optional.empty();
    }

    private static SourceTable read(PostgresConnection session, String database, String oid) {
        List<Member> members = awaitList(session.rows(String.format(Locale.ROOT, MEMBERS, oid))).stream()
                .map(row -> new Member(
                        quoted(value(row, 0)) + "." + quoted(value(row, 1)),
                        value(row, 2),
                        value(row, 3),
                        value(row, 4),
                        Long.parseLong(value(row, 5)),
                        value(row, 6).equals("t")))
                .toList();
        if (members.isEmpty()) {
            throw new RefusedForSafety("a temporary table has no rows in a backup");
        }
        return new SourceTable(database, members.get(0).name(), members, columns(session, oid));
    }

    /** @param oid an expression */
    static List<String> columns(PostgresConnection session, String oid) {
        return awaitList(session.rows("SELECT quote_ident(attname) FROM pg_attribute WHERE attrelid = " + oid
                        + " AND attnum > 0 AND NOT attisdropped AND attgenerated = '' ORDER BY attnum")
                .map(row -> value(row, 0)));
    }

    /** Fails unless the backup has all rows of the table. */
    void requireStored() {
        for (Member member : members) {
            if (!member.kind().equals("r") && !member.kind().equals("p")) {
                throw new RefusedForSafety(
                        member.name() + " is "
                                + (member.kind().equals("f")
                                        ? "a foreign table, whose rows are on another server"
                                        : "not a table"),
                        "name the tables that have the rows, or look at the copy yourself: `tidemark rehearse --keep`");
            }
            if (member.kind().equals("r") && member.persistence().equals("u")) {
                throw new RefusedForSafety(
                        member.name() + " is unlogged: its rows are in no backup, and recovery has emptied it");
            }
        }
    }

    /** Fails if an extension has made the table, because pg_dump writes no definition then. */
    void requireOwnDefinition() {
        if (members.stream().anyMatch(Member::isOfExtension)) {
            throw new RefusedForSafety(
                    name + " belongs to an extension, so no script can create it",
                    "add --data-only, or --load-as NAME");
        }
    }

    /** Returns the names of the members that have rows of their own. */
    List<String> stored() {
        return members.stream()
                .filter(member -> member.kind().equals("r"))
                .map(Member::name)
                .toList();
    }

    long oid() {
        return members.get(0).oid();
    }

    /** Returns whether tables inherit from it that are not partitions. */
    boolean hasChildren() {
        return members.size() > 1
                && members.stream().noneMatch(member -> member.kind().equals("p"));
    }

    boolean isEncrypted() {
        return members.stream().anyMatch(member -> member.method().startsWith("tde_heap"));
    }
}
