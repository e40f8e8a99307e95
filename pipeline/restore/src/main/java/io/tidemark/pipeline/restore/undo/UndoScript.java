package io.tidemark.pipeline.restore.undo;

import static io.tidemark.pipeline.restore.scratch.ScratchServer.literal;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.restore.scratch.ScratchServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Writes the script for psql: the steps in {@code undo.sql}, with the rows and their tables in the middle. Blocks. */
final class UndoScript implements AutoCloseable {
    /** Values are printed with these settings, and the script reads and compares them with the same. */
    static final String SETTINGS = """
            SET LOCAL search_path = pg_catalog, pg_temp; SET LOCAL datestyle = 'ISO, MDY'; SET LOCAL intervalstyle = postgres;
            SET LOCAL timezone = UTC; SET LOCAL extra_float_digits = 3; SET LOCAL bytea_output = hex; SET LOCAL lc_monetary = 'C';
            SET LOCAL array_nulls = on; SET LOCAL xmloption = content; SET LOCAL quote_all_identifiers = off;
            """;

    private static final String ROWS = "-- ROWS\n";
    private static final int SALT_BYTES = 32;

    private final Writer out;
    private final String end;
    private final MessageDigest sha256;
    private final byte[] salt = new byte[SALT_BYTES];
    private final List<UndoTable> tables = new ArrayList<>();

    /** Whether the transaction has removed a version of a row, or written it. */
    enum Side {
        OLD,
        NEW
    }

    /** @param isEncrypted whether the script must keep rows out of unencrypted files */
    UndoScript(Path file, long xid, Undo.Conflicts conflicts, boolean isEncrypted, SecureRandom random)
            throws IOException {
        String steps = steps().replace("-- SETTINGS\n", SETTINGS)
                .replace("@XID@", Long.toString(xid))
                .replace("@SKIP@", conflicts == Undo.Conflicts.SKIP ? "on" : "off")
                .replace("@ENCRYPTED@", Boolean.toString(isEncrypted));
        this.sha256 = sha256();
        this.end = steps.substring(steps.indexOf(ROWS) + ROWS.length());
        random.nextBytes(salt);
        this.out = Files.newBufferedWriter(file, StandardCharsets.UTF_8);
        out.write(steps, 0, steps.indexOf(ROWS));
    }

    private static String steps() throws IOException {
        try (InputStream in = requireNonNull(UndoScript.class.getResourceAsStream("undo.sql"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    /** Returns a digest that says nothing about the text, because its salt exists only in this process. */
    UUID digest(String text) {
        sha256.update(salt);
        ByteBuffer digest = ByteBuffer.wrap(sha256.digest(text.getBytes(StandardCharsets.UTF_8)));
        return new UUID(digest.getLong(), digest.getLong());
    }

    /** Returns the number that the rows of a table have in the script. */
    int add(UndoTable table) {
        tables.add(table);
        return tables.size();
    }

    /** @param identity the same for the old and the new version of a row */
    void row(int table, Side side, UUID identity, String line) {
        String escaped = line.replace("\\", "\\\\")
                .replace("\n", "\\n")
                .replace("\r", "\\r")
                .replace("\t", "\\t");
        try {
            out.write(table + (side == Side.OLD ? "\tt\t" : "\tf\t") + identity + "\t" + escaped + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes all that follows the rows. Without it, the script changes nothing. */
    void finish() throws IOException {
        out.write("\\.\n\n");
        for (int i = 0; i < tables.size(); i++) {
            UndoTable table = tables.get(i);
            out.write("INSERT INTO pg_temp.undo_table (tab, name, definition, key_columns, key_operators) VALUES ("
                    + (i + 1) + ", "
                    + literal(table.name()) + ", " + literal(table.definition()) + ", "
                    + array(table, UndoTable.KeyColumn::name) + ", "
                    + array(table, UndoTable.KeyColumn::equality) + ");\n");
        }
        out.write(end);
        out.flush();
    }

    private static String array(UndoTable table, Function<UndoTable.KeyColumn, String> part) {
        return table.key().stream()
                .map(part)
                .map(ScratchServer::literal)
                .collect(Collectors.joining(", ", "ARRAY[", "]::text[]"));
    }

    @Override
    public void close() throws IOException {
        Arrays.fill(salt, (byte) 0);
        out.close();
    }
}
