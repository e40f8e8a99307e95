package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.postgres.SqlText.literal;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.postgres.PostgresConnection;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Writes the script for psql that brings tables back. pg_dump gives it the definitions and the rows. One use. Blocks. */
final class TableScript {
    /** The search path of the session that loads the script follows that of the tables' owners. */
    private static final String BEGIN = """
        -- Tidemark has written this script for psql. Run it as the owner of the tables, or as a superuser:
        --
        --     psql -X -d DATABASE -1 -v ON_ERROR_STOP=1 -f FILE
        --
        -- To add rows to an existing table with FORCE ROW LEVEL SECURITY, the owner also needs BYPASSRLS.
        --
        SET client_encoding = '%1$s';
        SET standard_conforming_strings = on;
        %2$s
        SELECT pg_catalog.current_setting('search_path') AS tidemark_own_path \\gset
        %3$s-- Functions in indexes, constraints and generated columns run with this search path.
        SELECT set_config('%4$s', concat_ws(', ', %5$s, nullif(btrim(:'tidemark_own_path'), '')), false) AS tidemark_unused \\gset

        """;

    /** If psql went on after an error, it would load the tables without policies alone. */
    private static final String GUARDED = """
        \\set tidemark_on_error_stop :ON_ERROR_STOP
        \\set ON_ERROR_STOP on
        %s\\set ON_ERROR_STOP :tidemark_on_error_stop
        """;

    /** A setting for one transaction outlives its statement only within a transaction block. */
    private static final String BEFORE_ROWS = """
        -- The rows are loaded in one transaction: the one that is open, or else a new one.
        SELECT set_config('tidemark.in_transaction', 'on', true) AS tidemark_unused \\gset
        SELECT current_setting('tidemark.in_transaction') <> 'on' AS tidemark_begins \\gset
        \\if :tidemark_begins
        \\set tidemark_on_error_stop :ON_ERROR_STOP
        \\set ON_ERROR_STOP on
        BEGIN;
        \\endif
        -- Triggers have had their effect when the rows were first written. Those of valid foreign keys stay enabled.
        -- No table can be altered while deferred checks wait for it, so these are made first.
        SELECT coalesce(string_agg(format('ALTER TABLE ONLY %%s DISABLE TRIGGER %%I;', tgrelid::regclass, tgname), ' '), '') AS tidemark_disable,
            coalesce('SET CONSTRAINTS ALL IMMEDIATE; ' || string_agg(format('ALTER TABLE ONLY %%s ENABLE %%s TRIGGER %%I;', tgrelid::regclass,
                CASE tgenabled WHEN 'A' THEN 'ALWAYS' WHEN 'R' THEN 'REPLICA' END, tgname), ' '), '') AS tidemark_enable
        FROM pg_trigger WHERE (NOT tgisinternal OR current_setting('is_superuser') = 'on'
            AND tgconstraint IN (SELECT oid FROM pg_constraint WHERE NOT convalidated)) AND tgenabled <> 'D' AND tgrelid IN (
            SELECT coalesce(relid, named) FROM unnest(%s) named LEFT JOIN pg_partition_tree(named) ON true) \\gset
        -- Old rows need not meet a constraint that is NOT VALID.
        %s:tidemark_drop
        %s:tidemark_disable
        SET CONSTRAINTS ALL DEFERRED;
        """;

    private static final String AFTER_ROWS = """
        :tidemark_enable
        SELECT :'tidemark_add' OPERATOR(pg_catalog.<>) '' AS tidemark_adds \\gset
        \\if :tidemark_adds
        SET CONSTRAINTS ALL IMMEDIATE; SET search_path = pg_catalog, pg_temp;
        :tidemark_add
        \\endif
        \\if :tidemark_begins
        COMMIT;
        \\set ON_ERROR_STOP :tidemark_on_error_stop
        \\endif
        """;

    /** Deferred checks of foreign keys run at the end of the transaction, and may need the search path of production. */
    private static final String END = """
        SELECT pg_catalog.set_config('search_path', :'tidemark_own_path', false) AS tidemark_unused,
            pg_catalog.set_config('search_path', pg_catalog.current_setting('%s'), true) AS tidemark_unused \\gset
        """;

    /** Enum values have other hashes in another database, so pg_dump loads the rows of such partitions through the topmost parent. */
    private static final String LOADED_ROOTS = """
        SELECT DISTINCT pg_partition_root(named)::text FROM unnest(%s) named, pg_partition_ancestors(named) parent
        JOIN pg_partitioned_table ON partrelid = parent.relid JOIN pg_opclass c ON c.oid = ANY (partclass)
        WHERE partstrat = 'h' AND opcname = 'enum_ops'""";

    private static final String PARTITIONED = "SELECT FROM pg_class WHERE relkind = 'p' AND oid = ANY (%s)";

    private static final String EMPTY_PATH = "SELECT pg_catalog.set_config('search_path', '', false);";
    private static final int MOST_HEAD_BYTES = 8192;

    private final PostgresConnection session;
    private final PgDump dump;
    private final List<String> tables;
    private final Path file;
    private final List<String> roots;
    private final List<LoadStep> steps;

    /**
     * @param tables with their schemas, both always in double quotes
     * @param file exists and is empty
     */
    TableScript(PostgresConnection session, PgDump dump, List<String> tables, Path file) {
        this.session = session;
        this.dump = dump;
        this.tables = tables;
        this.file = file;
        this.roots = awaitList(session.rows(String.format(Locale.ROOT, LOADED_ROOTS, ScriptText.relations(tables)))
                .map(row -> value(row, 0)));
        this.steps = LoadStep.of(session, tables);
    }

    /** Writes a script for tables that exist. */
    void writeRows(LargeObjects objects) throws IOException {
        List<SourceSequence> sequences = SourceSequence.of(session, tables);
        begin();
        append(String.format(
                Locale.ROOT, GUARDED, RowSecurity.guard("SELECT unnest(" + ScriptText.relations(copiedInto()) + ")")));
        rows(objects, sequences, "");
        end();
    }

    /** Returns the tables that the script's COPY statements name. Only their policies count, and not those of their parents. */
    List<String> copiedInto() {
        return Stream.concat(steps.stream().flatMap(step -> step.tables().stream()), roots.stream())
                .toList();
    }

    /** Writes a script that also creates the tables, and what was dropped with them. */
    void writeAll(LargeObjects objects, Dependents dependents) throws IOException {
        List<SourceSequence> sequences = SourceSequence.of(session, tables);
        Definitions definitions = Definitions.of(session, tables);
        Definitions.Parts parts = definitions.arrange(
                dump.schema("--section=pre-data", tables),
                dump.schema("--section=post-data", tables),
                roots.isEmpty() ? Definitions.Attach.AFTER_ROWS : Definitions.Attach.BEFORE_ROWS,
                dependents.script(dump, definitions));
        begin();
        if (!awaitList(session.rows(String.format(Locale.ROOT, PARTITIONED, ScriptText.relations(tables))))
                .isEmpty()) {
            append(String.format(Locale.ROOT, GUARDED, EnforcedEncryption.BEFORE_PARTITIONS));
        }
        append(parts.before() + ScriptText.SAFE_PATH);
        // The statements that follow alter the tables.
        rows(objects, sequences, "SET CONSTRAINTS ALL IMMEDIATE;\n");
        append(parts.after() + ScriptText.SAFE_PATH);
        end();
    }

    private void begin() throws IOException {
        List<String> paths = steps.stream().map(LoadStep::path).distinct().toList();
        append(String.format(
                Locale.ROOT,
                BEGIN,
                session.encoding().name(),
                TableExport.FOR_LOADING,
                ScriptText.SAFE_PATH,
                ScriptText.KEPT_PATH,
                literal(paths.isEmpty() ? "public" : String.join(", ", paths))));
        append(EnforcedEncryption.AT_THE_BEGINNING);
    }

    /** @param checks a statement for the end of the transaction */
    private void rows(LargeObjects objects, List<SourceSequence> sequences, String checks) throws IOException {
        List<String> loaded = Stream.concat(tables.stream(), roots.stream()).toList();
        append(String.format(
                Locale.ROOT,
                BEFORE_ROWS,
                ScriptText.relations(loaded),
                NotValidConstraints.variables(
                        "SELECT unnest(" + ScriptText.relations(loaded) + ")",
                        "current_setting('is_superuser') <> 'on'"),
                ScriptText.PATH_FOR_ROWS));
        List<String> options = new ArrayList<>(List.of("--data-only"));
        sequences.forEach(sequence -> options.add("--exclude-table-data=" + sequence.name()));
        for (LoadStep step : steps) {
            append(ScriptText.pathBeginningWith(step.path()));
            long start = Files.size(file);
            dump.append(options, step.tables(), file);
            keepSearchPath(start);
        }
        append(ScriptText.SAFE_PATH);
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file, StandardOpenOption.APPEND))) {
            objects.write(session, out);
        }
        for (SourceSequence sequence : sequences) {
            append(sequence.forward());
        }
        append(ScriptText.PATH_FOR_ROWS + checks + AFTER_ROWS + ScriptText.SAFE_PATH);
    }

    /** Turns the statement with which pg_dump empties the search path into a comment of the same length. */
    private void keepSearchPath(long start) throws IOException {
        try (RandomAccessFile script = new RandomAccessFile(file.toFile(), "rw")) {
            byte[] head = new byte[(int) Math.min(MOST_HEAD_BYTES, script.length() - start)];
            script.seek(start);
            script.readFully(head);
            int at = new String(head, StandardCharsets.ISO_8859_1).indexOf("\n" + EMPTY_PATH + "\n");
            if (at < 0) {
                throw new PostgresFailed(
                        "the script of " + dump.program() + " does not begin as expected; no file was made");
            }
            String comment = "-- The search path from above stays in effect.";
            script.seek(start + at + 1);
            script.write(
                    (comment + " ".repeat(EMPTY_PATH.length() - comment.length())).getBytes(StandardCharsets.US_ASCII));
        }
    }

    private void end() throws IOException {
        append(EnforcedEncryption.AT_THE_END + String.format(Locale.ROOT, END, ScriptText.KEPT_PATH));
    }

    private void append(String text) throws IOException {
        Files.write(file, session.encoding().encode(text), StandardOpenOption.APPEND);
    }
}
