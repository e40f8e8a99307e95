package io.tidemark.pipeline.rescue.undo;

import static io.tidemark.pipeline.postgres.SqlText.literal;

import io.tidemark.pipeline.postgres.SqlText;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.stage.DigestStage;
import io.tidemark.pipeline.rescue.scratch.EnforcedEncryption;
import io.tidemark.pipeline.rescue.scratch.EnumLabels;
import io.tidemark.pipeline.rescue.scratch.LoadGuard;
import io.tidemark.pipeline.rescue.scratch.NotValidConstraints;
import io.tidemark.pipeline.rescue.scratch.RowSecurity;
import io.tidemark.pipeline.rescue.scratch.ScriptFrame;
import io.tidemark.pipeline.rescue.scratch.TableKey;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes the script for psql: the steps in {@code undo.sql}, with the rows, their tables and the functions in the middle. It has the
 * encoding of the database, so that no text is converted. Blocks.
 */
final class UndoScript implements AutoCloseable {
    private static final String ROWS = "-- ROWS\n";
    private static final String TABLES = "SELECT to_regclass(name) FROM pg_temp.undo_table";
    private static final List<String> FUNCTIONS =
            List.of("statements.sql", "compare.sql", "constraints.sql", "apply.sql", "large-objects.sql");
    private static final String NULL = "\\N";
    private static final int SALT_BYTES = 32;

    private final OutputStream out;
    private final ServerEncoding encoding;
    private final String end;
    private final MessageDigest sha256;
    private final byte[] salt = new byte[SALT_BYTES];

    /** Whether the transaction has removed a version of a row, or written it. */
    enum Side {
        OLD,
        NEW
    }

    /**
     * The database for which the script is.
     *
     * @param isEncrypted whether the script must keep rows out of unencrypted files
     */
    record Target(SystemIdentifier system, ServerEncoding encoding, boolean isEncrypted, EnumLabels labels) {}

    /** @param work names what is undone, as {@link LoggedTransaction#words} does */
    UndoScript(OutputStream out, String work, Undo.Request request, Target target, SecureRandom random) {
        StringBuilder functions = new StringBuilder(ScriptFrame.functions());
        for (String name : FUNCTIONS) {
            functions.append('\n').append(ScriptFrame.resource(UndoScript.class, name));
        }
        String steps = ScriptFrame.resource(UndoScript.class, "undo.sql")
                .replace("@WORK@", work)
                .replace("@SUBJECT@", Character.toUpperCase(work.charAt(0)) + work.substring(1))
                .replace("-- SKIP CONFLICTS\n", request.conflicts().variable())
                .replace("-- UNFINISHED\n", ScriptFrame.UNFINISHED)
                .replace("-- FINISHED\n", EnumLabels.BACK + ScriptFrame.FINISHED)
                .replace("-- SETTINGS\n", ScriptFrame.SETTINGS)
                .replace("-- ENFORCED ENCRYPTION\n", EnforcedEncryption.FOR_TRANSACTION)
                .replace("-- TEMPORARY FILES\n", LoadGuard.forScript(LoadGuard.WithoutPrivilege.FAIL))
                .replace("-- FUNCTIONS\n\n", functions)
                .replace("-- ROW SECURITY\n", RowSecurity.guard(TABLES))
                .replace("-- CONSTRAINTS\n", NotValidConstraints.variables("tidemark", TABLES, "false"))
                .replace(
                        "@SCOPE@",
                        !request.columns().isEmpty()
                                ? " in these columns"
                                : request.tables().isEmpty() ? "" : " in these tables")
                .replace("@SYSTEM@", target.system().toString())
                .replace("@ENCODING@", target.encoding().name())
                .replace("@ENCRYPTED@", Boolean.toString(target.isEncrypted()));
        this.encoding = target.encoding();
        this.sha256 = DigestStage.newSha256();
        this.end = target.labels().rename() + steps.substring(steps.indexOf(ROWS) + ROWS.length());
        random.nextBytes(salt);
        this.out = out;
        write(steps.substring(0, steps.indexOf(ROWS)));
    }

    /** Returns a digest that says nothing about the text, because its salt exists only in this process. */
    UUID digest(long number, String text) {
        sha256.update(salt);
        sha256.update(ByteBuffer.allocate(Long.BYTES).putLong(0, number));
        ByteBuffer digest = ByteBuffer.wrap(sha256.digest(encoding.encode(text)));
        return new UUID(digest.getLong(), digest.getLong());
    }

    /**
     * @param table counts from 1
     * @param pair the same for the old and the new version of a row
     * @param partner for an old version, the other partition that has the new one
     */
    void row(int table, Side side, UUID pair, @Nullable Integer partner, String line) {
        write(table + (side == Side.OLD ? "\tt\t" : "\tf\t") + pair + "\t" + (partner == null ? NULL : partner) + "\t"
                + escaped(line) + "\n");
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
     * @param tables in the order of their numbers
     * @param unpaired the roots of the tables whose rows without a pair form a group
     * @param columns the only ones that are set back; empty for whole rows
     * @param lost as {@link RowChains#lost} counts them
     */
    void finish(List<UndoTable> tables, Set<Long> unpaired, Set<String> columns, long lost) {
        write("\\.\n\n\\set undo_lost " + lost + "\n");
        String only = columns.isEmpty()
                ? "NULL"
                : columns.stream().map(SqlText::literal).collect(Collectors.joining(", ", "ARRAY[", "]"));
        for (int i = 0; i < tables.size(); i++) {
            UndoTable table = tables.get(i);
            write("INSERT INTO pg_temp.undo_table VALUES (" + (i + 1) + ", "
                    + literal(table.name()) + ", " + literal(table.definition()) + ", "
                    + table.columns().size() + ", "
                    + array(table, TableKey::name) + ", "
                    + array(table, TableKey::equality) + ", "
                    + (unpaired.contains(table.tree().root()) ? table.tree().root() : "NULL") + ", " + only + ");\n");
        }
        write(end);
    }

    private static String array(UndoTable table, Function<TableKey, String> part) {
        return table.key().stream()
                .map(part)
                .map(SqlText::literal)
                .collect(Collectors.joining(", ", "ARRAY[", "]::text[]"));
    }

    @Override
    public void close() {
        Arrays.fill(salt, (byte) 0);
    }
}
