package io.tidemark.pipeline.rescue.undo;

import static io.tidemark.pipeline.postgres.SqlText.literal;

import io.tidemark.pipeline.postgres.SqlText;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.rescue.scratch.EnforcedEncryption;
import io.tidemark.pipeline.rescue.scratch.EnumLabels;
import io.tidemark.pipeline.rescue.scratch.LoadGuard;
import io.tidemark.pipeline.rescue.scratch.NotValidConstraints;
import io.tidemark.pipeline.rescue.scratch.RowSecurity;
import io.tidemark.pipeline.rescue.scratch.ScriptFrame;
import io.tidemark.pipeline.rescue.scratch.SourceSequence;
import io.tidemark.pipeline.rescue.scratch.TableKey;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the script for psql: the steps in {@code undo.sql}, with the rows, their tables and the functions in the middle. It has the
 * encoding of the database, so that no text is converted. Blocks.
 */
final class UndoScript {
    private static final String ROWS = "-- ROWS\n";
    private static final String TABLES = "SELECT to_regclass(name) FROM pg_temp.undo_table";
    private static final List<String> FUNCTIONS =
            List.of("statements.sql", "compare.sql", "constraints.sql", "apply.sql", "large-objects.sql");
    private static final String NULL = "\\N";

    private final OutputStream out;
    private final ServerEncoding encoding;
    private final String end;

    /** Whether the transaction has removed a version of a row, or written it. */
    enum Side {
        OLD,
        NEW
    }

    /**
     * The database for which the script is.
     *
     * @param isEncrypted whether the script must keep rows out of unencrypted files
     * @param sequences those that the script moves forward if they are behind
     */
    record Target(
            SystemIdentifier system,
            ServerEncoding encoding,
            boolean isEncrypted,
            EnumLabels labels,
            List<SourceSequence> sequences) {}

    UndoScript(OutputStream out, Undo.Subject subject, ScriptFrame.Conflicts conflicts, Target target) {
        String work = subject.transaction().words();
        StringBuilder functions = new StringBuilder(ScriptFrame.functions());
        for (String name : FUNCTIONS) {
            functions.append('\n').append(ScriptFrame.resource(UndoScript.class, name));
        }
        String steps = ScriptFrame.resource(UndoScript.class, "undo.sql")
                .replace("@WORK@", work)
                .replace("@SUBJECT@", Character.toUpperCase(work.charAt(0)) + work.substring(1))
                .replace("-- SKIP CONFLICTS\n", conflicts.variable())
                .replace("-- UNFINISHED\n", ScriptFrame.UNFINISHED)
                .replace("-- FINISHED\n", EnumLabels.BACK + ScriptFrame.FINISHED)
                .replace("-- SETTINGS\n", ScriptFrame.SETTINGS)
                .replace("-- ENFORCED ENCRYPTION\n", EnforcedEncryption.FOR_TRANSACTION)
                .replace("-- TEMPORARY FILES\n", LoadGuard.forScript())
                .replace("-- FUNCTIONS\n\n", functions)
                .replace("-- ROW SECURITY\n", RowSecurity.guard(TABLES))
                .replace("-- CONSTRAINTS\n", NotValidConstraints.variables("tidemark", TABLES, "false"))
                .replace("@SCOPE@", scope(subject.request()))
                .replace("@SYSTEM@", target.system().toString())
                .replace("@ENCODING@", target.encoding().name())
                .replace("@ENCRYPTED@", Boolean.toString(target.isEncrypted()));
        this.encoding = target.encoding();
        this.end = target.labels().rename()
                + steps.substring(steps.indexOf(ROWS) + ROWS.length())
                        .replace(
                                "-- SEQUENCES\n",
                                target.sequences().stream()
                                        .map(SourceSequence::forward)
                                        .collect(Collectors.joining()));
        this.out = out;
        write(steps.substring(0, steps.indexOf(ROWS)));
    }

    private static String scope(Undo.Request request) {
        if (request.condition() != null) {
            return request.columns().areWholeRows() ? " in these rows" : " in these rows and columns";
        }
        return !request.columns().areWholeRows()
                ? " in these columns"
                : request.tables().isEmpty() ? "" : " in these tables";
    }

    void row(RowPairs.Chosen row) {
        write(row.number() + (row.side() == Side.OLD ? "\tt\t" : "\tf\t") + row.pair() + "\t"
                + Objects.toString(row.partner(), NULL) + "\t" + escaped(row.line()) + "\n");
    }

    /** Notes that a transaction which stays has changed a row too. */
    void shared(UUID pair) {
        write("-4\t" + NULL + "\t" + pair + "\t" + NULL + "\t\n");
    }

    /** @param type 0 or less, as in {@code undo.sql} */
    void other(int type, String line) {
        write(type + ("\t" + NULL).repeat(3) + "\t" + escaped(line) + "\n");
    }

    private static String escaped(String line) {
        return line.replace("\\", "\\\\")
                .replace("\n", "\\n")
                .replace("\r", "\\r")
                .replace("\t", "\\t");
    }

    private void write(String text) {
        try {
            out.write(encoding.encode(text));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Writes all that follows the rows. Without it, the script changes nothing.
     *
     * @param tables by their numbers
     * @param lost as {@link RowChains#lost} counts them
     */
    void finish(Map<Integer, UndoTable> tables, RowPairs pairs, UndoneColumns columns, long lost) {
        Set<Long> unpaired = pairs.unpaired();
        write("\\.\n\n\\set undo_lost " + lost + "\n");
        tables.forEach((number, table) -> write("INSERT INTO pg_temp.undo_table VALUES (" + number + ", "
                + literal(table.name()) + ", " + literal(table.definition()) + ", "
                + table.columns().size() + ", "
                + array(table.key().stream().map(TableKey::name)) + ", "
                + array(table.key().stream().map(TableKey::equality)) + ", "
                + (unpaired.contains(table.tree().root()) ? table.tree().root() : "NULL") + ", "
                + (columns.areWholeRows()
                        ? "NULL, NULL"
                        : array(pairs.setBack(table).stream()) + ", " + array(table.columnNames().stream()))
                + ");\n"));
        write(end);
    }

    private static String array(Stream<String> texts) {
        return texts.map(SqlText::literal).collect(Collectors.joining(", ", "ARRAY[", "]::text[]"));
    }
}
