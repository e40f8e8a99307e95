package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.postgres.SqlText.literal;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.wal.rmgr.XactData;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gives today's tables back what one transaction has taken from their columns. The script stores a procedure beside the copies, and the user calls it.
 * Only today's catalogs show how a column was altered, so the procedure decides that, with the functions in {@code columns.sql}. Blocks.
 */
final class ColumnsBack {
    /** The details of some errors quote rows, and would reach the server's log. */
    private static final String BODY = """
        DECLARE
            own_zone CONSTANT text := pg_catalog.current_setting('timezone');
            own_path CONSTANT text := pg_catalog.current_setting('search_path');
            detail text; hint text;
        BEGIN
        %1$s
        SET LOCAL row_security = off; SET LOCAL client_min_messages = notice; SET LOCAL jit = off; SET LOCAL transform_null_equals = off;
        -- A cast between times with and without a zone must give what it gave in the migration.
        PERFORM set_config('timezone', own_zone, true), set_config('%2$s', concat_ws(', ', %3$s, nullif(btrim(own_path), '')), true);
        %4$s
        DISCARD TEMP;
        DROP PROCEDURE %5$s();
        PERFORM set_config('search_path', own_path, false);
        EXCEPTION WHEN OTHERS THEN
            GET STACKED DIAGNOSTICS detail = PG_EXCEPTION_DETAIL, hint = PG_EXCEPTION_HINT;
            RAISE USING ERRCODE = SQLSTATE,
                MESSAGE = concat(CASE WHEN SQLSTATE LIKE '22%%' THEN 'a value does not fit its column' ELSE SQLERRM END,
                    CASE WHEN SQLSTATE NOT LIKE '2%%' THEN ': ' || nullif(detail, '') END, '; nothing was changed'),
                HINT = CASE SQLSTATE WHEN '53400' THEN %6$s
                    WHEN '0A000' THEN 'If later work has made that object, drop it, run the command again, and make the object anew.'
                    ELSE coalesce(nullif(hint, ''), 'Correct that and run the command again, or take the values from the copies with SQL.') END;
        END""";

    private static final String OTHER_TABLES =
            "SELECT oid::regclass FROM pg_class WHERE oid = ANY ('{%s}') AND relkind IN ('r', 'p') AND NOT relispartition ORDER BY oid";

    private final PostgresConnection session;
    private final NextCommit commit;
    private final long database;
    private final List<AlteredTable> tables = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final List<String> leftOut = new ArrayList<>();
    private final Dependents dependents;
    private final ColumnObjects objects;

    ColumnsBack(PostgresConnection session, List<TableCopy> copies, NextCommit commit) {
        this.session = session;
        this.commit = commit;
        this.database = Long.parseLong(value(
                await(session.query("SELECT oid FROM pg_database WHERE datname = current_database()"))
                        .single(),
                0));
        Set<Long> covered = new HashSet<>();
        Set<Long> below = new HashSet<>();
        copies.forEach(copy -> copy.source().members().stream().skip(1).forEach(member -> below.add(member.oid())));
        for (TableCopy copy : copies) {
            if (covered.add(copy.source().oid())) {
                AlteredTable table = AlteredTable.of(session, copy, database, commit);
                addOrExplain(below.contains(copy.source().oid()) ? table.withOwnColumns() : table);
            }
        }
        covered.addAll(below);
        noteOtherTables(covered);
        this.dependents = dependents(tables);
        awaitDone(session.query("BEGIN; " + ScriptFrame.SETTINGS));
        this.objects = objects(tables, dependents);
        awaitDone(session.query("COMMIT"));
        leftOut.addAll(dependents.others());
    }

    /** Adds a table to those that get their columns back, or says why it does not. */
    private void addOrExplain(AlteredTable table) {
        if (!table.added().isEmpty()) {
            notes.add("transaction " + commit.xid() + " has added "
                    + Plural.of(table.added().size(), "column") + " to " + table.name() + ". Added columns stay");
        }
        List<AlteredTable.Column> inherited = table.columns().stream()
                .filter(AlteredTable.Column::isInherited)
                .toList();
        if (!inherited.isEmpty()) {
            notes.add("only the parent of " + table.name() + " can get these columns back, so name it with --table: "
                    + named(table, inherited).collect(Collectors.joining(", ")));
        }
        AlteredTable own = table.withOwnColumns();
        if (own.columns().isEmpty()) {
            return;
        }
        if (own.hasKey()) {
            tables.add(own);
            return;
        }
        notes.add("the copy " + own.copy().name() + " has no key by which an UPDATE could take the values of "
                + named(own, own.columns()).collect(Collectors.joining(", ")));
        Dependents lost = dependents(List.of(own));
        Stream.of(lost.included(), objects(List.of(own), lost).lost(), lost.others())
                .forEach(leftOut::addAll);
    }

    private void noteOtherTables(Set<Long> covered) {
        String oids = commit.changedColumns().entrySet().stream()
                .filter(table -> !table.getValue().isEmpty())
                .map(table -> table.getKey())
                .filter(table -> table.database() == database
                        && !covered.contains(table.oid())
                        && !commit.droppedRelations().contains(table))
                .map(table -> Long.toString(table.oid()))
                .collect(Collectors.joining(","));
        List<String> others = awaitList(
                session.rows(String.format(Locale.ROOT, OTHER_TABLES, oids)).map(row -> value(row, 0)));
        if (!others.isEmpty()) {
            notes.add("transaction " + commit.xid() + " has also changed columns of " + String.join(", ", others)
                    + "; add --table and --load-as for each");
        }
    }

    private Dependents dependents(List<AlteredTable> some) {
        return some.isEmpty()
                ? Dependents.NONE
                : Dependents.ofColumns(
                        session,
                        places(some, AlteredTable::dropped),
                        places(some, AlteredTable::columns),
                        oid -> commit.droppedRelations().contains(new XactData.Table(database, oid)));
    }

    private ColumnObjects objects(List<AlteredTable> some, Dependents lost) {
        return some.isEmpty()
                ? new ColumnObjects(List.of(), "")
                : ColumnObjects.of(
                        session,
                        places(some, AlteredTable::dropped),
                        places(some, AlteredTable::altered),
                        lost.views());
    }

    private static String places(List<AlteredTable> some, Function<AlteredTable, List<AlteredTable.Column>> which) {
        return some.stream().map(table -> table.places(which.apply(table))).collect(Collectors.joining(" UNION "));
    }

    private static Stream<String> named(AlteredTable table, List<AlteredTable.Column> columns) {
        return columns.stream().map(column -> table.name() + "." + column.name());
    }

    /** Returns whether there is a procedure to call. */
    boolean isPossible() {
        return !tables.isEmpty();
    }

    private String procedure() {
        return tables.get(0).copy().procedure();
    }

    /** Returns the statements that the user runs. */
    String call() {
        return (LoadGuard.isNeeded(session) ? LoadGuard.forCommand() + " " : "") + "CALL " + procedure() + "()";
    }

    /** Returns descriptions of what comes back with the columns. */
    List<String> included() {
        return Stream.concat(objects.lost().stream(), dependents.included().stream())
                .toList();
    }

    List<String> leftOut() {
        return leftOut;
    }

    /** Returns sentences for the report. */
    List<String> notes() {
        List<String> all = new ArrayList<>(notes);
        if (isPossible()) {
            String dropped = tables.stream()
                    .flatMap(table -> named(table, table.dropped()))
                    .collect(Collectors.joining(", "));
            String altered = tables.stream()
                    .flatMap(table -> named(table, table.altered()))
                    .collect(Collectors.joining(", "));
            all.add("the last command, for a superuser, gives back what transaction " + commit.xid() + " has "
                    + (dropped.isEmpty() ? "" : "dropped: " + dropped + (altered.isEmpty() ? "" : "; and "))
                    + (altered.isEmpty() ? "" : "altered: " + altered) + ". It locks the tables. Read its warnings");
            all.add("if you do not run it, drop the procedure " + procedure());
        }
        return all;
    }

    /**
     * Returns the statements that store the procedure; empty if there is none.
     *
     * @param path the search path of the tables' owners
     * @param dump is asked only if there are views
     */
    String definition(String path, Supplier<PgDump> dump) throws IOException {
        if (!isPossible()) {
            return "";
        }
        boolean isEncrypted =
                tables.stream().anyMatch(table -> table.copy().source().isEncrypted());
        StringBuilder steps = new StringBuilder(EnforcedEncryption.AT_THE_BEGINNING
                + ScriptFrame.functions()
                + Privileges.REQUIRE
                + ScriptFrame.resource(ColumnsBack.class, "columns.sql")
                        .replace("@ENCRYPTED@", Boolean.toString(isEncrypted))
                        .replace("@XID@", Long.toString(commit.xid()))
                        .replace("@XIDS@", commit.xidArray())
                        .replace("@FACTS@", AlteredTable.FACTS)
                        .replace("@FIRING@", TableScript.firing("ARRAY[t.relation]"))
                        .replace("@NOT_VALID@", NotValidConstraints.query("tidemark", "SELECT t.relation", "false")));
        awaitDone(session.query("BEGIN; " + ScriptFrame.SETTINGS));
        tables.forEach(table -> steps.append(table.inserts(session, commit)));
        awaitDone(session.query("COMMIT"));
        steps.append(objects.inserts())
                .append("PERFORM pg_temp.tidemark_columns_back();\n")
                .append(dependents.script(session, dump, Definitions.of(session, List.of())))
                .append("PERFORM pg_temp.tidemark_name_the_rest();\n")
                .append(EnforcedEncryption.AT_THE_END);
        String body = String.format(
                Locale.ROOT,
                BODY,
                ScriptFrame.SETTINGS,
                ScriptText.KEPT_PATH,
                literal(path),
                steps,
                procedure(),
                literal("pg_tde does not encrypt temporary files, so " + LoadGuard.WAY_ON + "."));
        return "CREATE PROCEDURE " + procedure()
                + "() LANGUAGE plpgsql SET standard_conforming_strings = on AS " + ScriptText.dollarQuoted(body)
                + ";\n";
    }
}
