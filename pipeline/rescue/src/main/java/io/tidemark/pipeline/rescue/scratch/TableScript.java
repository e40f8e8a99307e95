package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.postgres.SqlText.literal;

import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.SqlText;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Writes the script for psql that brings tables back. It is one transaction, and calls the functions in {@code load.sql}. One use. Blocks. */
final class TableScript {

    /** A setting for one transaction outlives its statement only within a transaction block. */
    private static final String BEGIN = """
        -- Tidemark has written this script for psql. Run it as the owner of the tables, or as a superuser:
        --
        --     psql -X -d DATABASE -1 -v ON_ERROR_STOP=1 -f FILE
        --
        -- It adds only the rows that are missing. If later work is in the way, it names the rows and changes nothing.
        --     -v skip_conflicts=on    leaves these rows out
        --     -v add_missing=on       adds all missing rows, also those that later work may have deleted or changed
        -- To add rows to an existing table with FORCE ROW LEVEL SECURITY, the owner also needs BYPASSRLS.
        --
        \\set tidemark_on_error_stop :ON_ERROR_STOP
        \\set tidemark_on_error_rollback :ON_ERROR_ROLLBACK
        \\set tidemark_quiet :QUIET
        \\set ON_ERROR_STOP on
        \\set ON_ERROR_ROLLBACK off
        \\set QUIET on
        SET client_encoding = '%s';
        SET standard_conforming_strings = on;
        SELECT pg_catalog.current_setting('search_path') AS tidemark_own_path \\gset
        -- All happens in one transaction: the one that is open, or else a new one.
        SELECT pg_catalog.set_config('tidemark.in_transaction', 'on', true) AS tidemark_unused \\gset
        SELECT pg_catalog.current_setting('tidemark.in_transaction') OPERATOR(pg_catalog.<>) 'on' AS tidemark_begins \\gset
        \\if :tidemark_begins
        BEGIN;
        \\endif
        """;

    /** The search path of the session that loads the script follows that of the tables' owners. */
    private static final String SESSION = """
        SET LOCAL row_security = off; SET LOCAL client_min_messages = warning; SET LOCAL jit = off; SET LOCAL transform_null_equals = off;
        SELECT count(set_config(name, '0', true)) AS tidemark_unused FROM pg_settings
        WHERE name IN ('statement_timeout', 'lock_timeout', 'idle_in_transaction_session_timeout', 'transaction_timeout') \\gset
        -- Functions in indexes, constraints and generated columns run with this search path.
        SELECT set_config('%s', concat_ws(', ', %s, nullif(btrim(:'tidemark_own_path'), '')), false) AS tidemark_unused \\gset
        """;

    private static final String FIRING = """
        SELECT coalesce(string_agg(format('ALTER TABLE ONLY %%s DISABLE %%s;', relation::regclass, what), ' '), '') AS tidemark_disable,
            coalesce('SET CONSTRAINTS ALL IMMEDIATE; ' || string_agg(format('ALTER TABLE ONLY %%s ENABLE %%s %%s;', relation::regclass,
                CASE mode WHEN 'A' THEN 'ALWAYS' WHEN 'R' THEN 'REPLICA' END, what), ' '), '') AS tidemark_enable
        FROM (
            SELECT tgrelid, format('TRIGGER %%I', tgname), tgenabled FROM pg_trigger WHERE NOT tgisinternal
                OR current_setting('is_superuser') = 'on' AND tgconstraint IN (SELECT oid FROM pg_constraint WHERE NOT convalidated)
            UNION ALL SELECT ev_class, format('RULE %%I', rulename), ev_enabled FROM pg_rewrite WHERE ev_type IN ('2', '3')) firing (relation, what, mode)
        WHERE mode <> 'D' AND relation IN (SELECT coalesce(relid, named) FROM unnest(%s) named LEFT JOIN pg_partition_tree(named) ON true)""";

    private static final String BEFORE_ROWS = """
        -- Triggers and rules have had their effect when the rows were first written. The triggers of valid foreign keys stay enabled.
        -- No table can be altered while deferred checks wait for it, so these are made first.
        %s \\gset
        -- Old rows need not meet a constraint that is NOT VALID.
        %s:tidemark_drop
        %s:tidemark_disable
        SET CONSTRAINTS ALL DEFERRED;
        """;

    private static final String OPEN = """
        SELECT t AS tidemark_load, pg_temp.tidemark_open(t) AS tidemark_into FROM (SELECT ROW(%s, %s::text[],
            %s || current_setting('%s'), %d, %d, %s)::pg_temp.tidemark_load AS t) one \\gset
        """;

    private static final String CLOSE = "SELECT pg_temp.tidemark_close(:'tidemark_load') AS tidemark_unused \\gset\n";

    private static final String CONFLICTS = """
        SELECT coalesce(sum(left_out), 0) AS tidemark_left, coalesce(sum(left_out), 0) > 0 AS tidemark_has_conflicts FROM pg_temp.tidemark_result \\gset
        \\if :tidemark_has_conflicts
        \\echo 'Rows with conflicts:' :tidemark_left '(up to 1000 are shown)'
        SELECT * FROM pg_temp.tidemark_conflict LIMIT 1000;
        \\if :skip_conflicts
        \\else
        DO $$ BEGIN
            RAISE 'later work is in conflict with the rows of the target; nothing was changed' USING HINT =
                'psql -v skip_conflicts=on leaves these rows out, and -v add_missing=on adds the missing ones. extract --undo reverses only the accident.';
        END $$;
        \\endif
        \\endif
        """;

    private static final String ADD_CONSTRAINTS = """
        SELECT :'%1$s_add' OPERATOR(pg_catalog.<>) '' AS tidemark_adds \\gset
        \\if :tidemark_adds
        SET CONSTRAINTS ALL IMMEDIATE; SET search_path = pg_catalog, pg_temp;
        :%1$s_add
        \\endif
        """;

    /** Deferred checks of foreign keys run at the end of the transaction, and may need the search path of production. */
    private static final String END = """
        SELECT * FROM pg_temp.tidemark_result;
        SELECT pg_temp.tidemark_clean_up() AS tidemark_unused \\gset
        SELECT pg_catalog.set_config('search_path', :'tidemark_own_path', false) AS tidemark_unused,
            pg_catalog.set_config('search_path', pg_catalog.current_setting('%s'), true) AS tidemark_unused \\gset
        %s\\if :tidemark_begins
        COMMIT;
        \\endif
        \\set ON_ERROR_STOP :tidemark_on_error_stop
        \\set ON_ERROR_ROLLBACK :tidemark_on_error_rollback
        \\set QUIET :tidemark_quiet
        """;

    private static final String PARTITIONED = "SELECT FROM pg_class WHERE relkind = 'p' AND oid = ANY (%s)";

    private final PostgresConnection session;
    private final List<String> tables;
    private final List<Counted> loads;
    private final Choices choices;
    private final RowCopy copy;
    private final OutputStream out;
    private long written;

    /** @param lost how many of the rows the accident has removed; null if that is not known */
    record Counted(
            RowLoad load, long rows, long digest, @Nullable Long lost) {}

    /** @param isEncrypted whether the script must keep rows out of unencrypted files */
    record Choices(ScriptFrame.Conflicts conflicts, boolean isEncrypted, LargeObjects objects, ChosenRows rows) {}

    /** @param tables with their schemas, both always in double quotes */
    TableScript(
            PostgresConnection session,
            List<String> tables,
            List<Counted> loads,
            Choices choices,
            RowCopy copy,
            OutputStream out) {
        this.session = session;
        this.tables = tables;
        this.loads = loads;
        this.choices = choices;
        this.copy = copy;
        this.out = out;
    }

    /** Returns how many rows the script has. */
    long written() {
        return written;
    }

    /** Returns the tables that the script's COPY statements name. Only their policies count, and not those of their parents. */
    List<String> copiedInto() {
        return loads.stream().map(one -> one.load().table()).toList();
    }

    /** Writes a script for tables that exist. */
    void writeRows() throws IOException {
        begin();
        append(RowSecurity.guard("SELECT unnest(" + ScriptText.relations(copiedInto()) + ")"));
        rows(copiedInto(), "");
        moveSequences();
        end();
    }

    /**
     * Writes a script that makes tables under other names.
     *
     * @param back null if no columns are to come back from them
     */
    void writeCopies(List<TableCopy> copies, @Nullable ColumnsBack back, Supplier<PgDump> dump) throws IOException {
        begin();
        for (TableCopy table : copies) {
            append(table.definition(session));
        }
        rows(copiedInto(), "");
        for (TableCopy table : copies) {
            append(table.protection(session));
        }
        append(back == null ? "" : back.definition(path(), dump));
        end();
    }

    /** Writes a script that also creates the tables, and what was dropped with them. */
    void writeAll(PgDump dump, Dependents dependents) throws IOException {
        Definitions definitions = Definitions.of(session, tables);
        OuterConstraints outer = OuterConstraints.of(session, tables);
        // An index that is built from rows sorts them in a temporary file, which pg_tde does not encrypt.
        boolean keysFirst = LoadGuard.isNeeded(session)
                || loads.stream().anyMatch(one -> one.load().isThroughParent());
        Definitions.Parts parts = definitions.arrange(
                dump.schema("--section=pre-data", tables),
                dump.schema("--section=post-data", tables),
                keysFirst ? Definitions.Attach.BEFORE_ROWS : Definitions.Attach.AFTER_ROWS,
                Privileges.of(session, tables),
                dependents.script(session, () -> dump, definitions));
        begin();
        if (!awaitList(session.rows(String.format(Locale.ROOT, PARTITIONED, ScriptText.relations(tables))))
                .isEmpty()) {
            append(EnforcedEncryption.BEFORE_PARTITIONS);
        }
        append(outer.drop() + parts.before() + ScriptText.SAFE_PATH + outer.dropCopies());
        // The statements that follow alter the tables.
        rows(copiedInto(), "SET CONSTRAINTS ALL IMMEDIATE;\n");
        append(parts.after() + ScriptText.SAFE_PATH + outer.add());
        moveSequences();
        end();
    }

    /** Returns the search paths of the tables' owners as one. */
    private String path() {
        return loads.isEmpty()
                ? "public"
                : loads.stream().map(one -> one.load().path()).distinct().collect(Collectors.joining(", "));
    }

    private void begin() throws IOException {
        append(String.format(Locale.ROOT, BEGIN, session.encoding().name())
                + choices.conflicts().variable()
                + ScriptFrame.variable("add_missing", "off")
                + ScriptFrame.UNFINISHED
                + ScriptFrame.SETTINGS
                + (LoadGuard.isNeeded(session) ? LoadGuard.forScript() : "")
                + String.format(Locale.ROOT, SESSION, ScriptText.KEPT_PATH, literal(path()))
                + EnforcedEncryption.AT_THE_BEGINNING
                + ScriptFrame.functions()
                + Privileges.REQUIRE
                + ScriptFrame.resource(TableScript.class, "load.sql")
                        .replace("@OF_ALL@", RowLoad.OF_ALL.replace("%s", "%2$s"))
                        .replace("@OF_ROW@", RowLoad.OF_ROW.replace("%s", "%2$s%4$s"))
                        .replace("@MODULUS@", Long.toString(RowLoad.MODULUS))
                        .replace("@KEY@", TableKey.query("t.relation"))
                        .replace("@ENCODING@", session.encoding().name())
                        .replace("@ENFORCED@", EnforcedEncryption.IS_ON)
                        .replace("@ENCRYPTED@", Boolean.toString(choices.isEncrypted()))
                + EnumLabels.of(session, tables).rename());
    }

    /** @param checks a statement for the end of the load */
    private void rows(List<String> loaded, String checks) throws IOException {
        String relations = ScriptText.relations(loaded);
        append(String.format(
                Locale.ROOT,
                BEFORE_ROWS,
                firing(relations),
                NotValidConstraints.variables(
                        "tidemark", "SELECT unnest(" + relations + ")", "current_setting('is_superuser') <> 'on'"),
                ScriptText.PATH_FOR_ROWS));
        awaitDone(session.query("BEGIN; " + ScriptFrame.SETTINGS));
        for (Counted one : loads) {
            write(one);
        }
        awaitDone(session.query("COMMIT"));
        append(ScriptText.SAFE_PATH + CONFLICTS);
        choices.objects().write(session, out);
        append(ScriptText.PATH_FOR_ROWS + checks + ":tidemark_enable\n" + addConstraints("tidemark")
                + ScriptText.SAFE_PATH);
    }

    /** Returns a query for the statements that disable the triggers and rules of an array of tables, and that enable them again. */
    static String firing(String relations) {
        return String.format(Locale.ROOT, FIRING, relations);
    }

    static String addConstraints(String prefix) {
        return String.format(Locale.ROOT, ADD_CONSTRAINTS, prefix);
    }

    private void write(Counted counted) throws IOException {
        RowLoad load = counted.load();
        append(ScriptText.SAFE_PATH
                + String.format(
                        Locale.ROOT,
                        OPEN,
                        literal(load.table()),
                        load.columns().stream().map(SqlText::literal).collect(Collectors.joining(", ", "ARRAY[", "]")),
                        literal(load.path() + ", "),
                        ScriptText.KEPT_PATH,
                        counted.rows(),
                        counted.digest(),
                        counted.lost())
                + ScriptText.pathBeginningWith(load.path())
                + "COPY :tidemark_into" + load.columnList() + " FROM stdin;\n");
        for (String source : load.sources()) {
            written += copy.copy(
                    source + load.columnList(),
                    "",
                    RowCopy.Form.TEXT,
                    choices.rows().inOrder(source),
                    out);
        }
        append("\\.\n" + ScriptText.SAFE_PATH + CLOSE);
    }

    /** No rollback moves a sequence back, so this comes last. */
    private void moveSequences() throws IOException {
        for (SourceSequence sequence : SourceSequence.of(session, tables)) {
            append(sequence.forward());
        }
    }

    private void end() throws IOException {
        append(EnumLabels.BACK
                + EnforcedEncryption.AT_THE_END
                + String.format(Locale.ROOT, END, ScriptText.KEPT_PATH, ScriptFrame.FINISHED));
    }

    private void append(String text) throws IOException {
        out.write(session.encoding().encode(text));
    }
}
