package io.tidemark.pipeline.restore.scratch;

import static io.tidemark.pipeline.control.Await.await;
import static io.tidemark.pipeline.control.Await.awaitDone;

import io.tidemark.pipeline.catalog.names.WantedName;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.pipeline.failure.PostgresFailed;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.host.ShellWord;
import io.tidemark.pipeline.postgres.PostgresConnection;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Writes tables of a scratch server into one new file with mode 0600. The file gets its name only when it is durable and has as many
 * rows as the tables.
 *
 * <p>Tables are read with COPY, never with SELECT: the planner runs functions from a table's indexes and constraints, which are the
 * owner's code.
 *
 */
public record TableExport(List<WantedName> tables, Format format, ExportFile file) {
    /** Without these settings, the database that loads a file could read some values differently. */
    public static final String FOR_LOADING = "SET array_nulls = on; SET xmloption = content;";

    private static final int MOST_ERROR_BYTES = 4096;

    /** What the file contains. */
    public enum Format {
        /** pg_dump's script, which creates the tables and fills them. */
        SQL,
        /** pg_dump's script with the rows alone. */
        DATA_ONLY,
        /** The rows of one table, after a line with the names of the columns. */
        CSV
    }

    /** @param tables with their partitions and the tables that inherit from them */
    public record Exported(Path file, Format format, String database, List<String> tables, long rows, long bytes) {}

    public TableExport {
        tables = List.copyOf(tables);
        if (format == Format.CSV && tables.size() > 1) {
            throw new UsageError(
                    "a CSV file has the rows of one table, not of " + tables.size(),
                    "run the command for each, or use --format sql");
        }
    }

    /**
     * @param database where the tables are; null to look in all
     * @param pgDump null for CSV
     */
    public Exported run(ScratchServer server, @Nullable String database, @Nullable Path pgDump) {
        SourceTable first =
                SourceTable.find(server, database == null ? server.databases() : List.of(database), tables.get(0));
        List<SourceTable> all = Stream.concat(
                        Stream.of(first),
                        tables.stream().skip(1).map(name -> SourceTable.find(server, List.of(first.database()), name)))
                .toList();
        all.forEach(SourceTable::requireStored);
        if (all.stream().anyMatch(SourceTable::isEncrypted)) {
            file.requirePlaintextAllowed();
        }
        List<String> names = all.stream()
                .flatMap(table -> table.members().stream())
                .map(SourceTable.Member::name)
                .distinct()
                .toList();
        long rows = server.in(first.database(), session -> count(session, all));
        try {
            Path partial = file.begin(server.place());
            if (pgDump == null) {
                copy(server, first, partial);
            } else {
                List<SourceSequence> sequences =
                        server.in(first.database(), session -> SourceSequence.of(session, names));
                Files.writeString(partial, FOR_LOADING + "\n");
                dump(server, first.database(), dumpCommand(pgDump, names, sequences), partial);
                for (SourceSequence sequence : sequences) {
                    Files.writeString(partial, sequence.forward(), StandardOpenOption.APPEND);
                }
            }
            long written = format == Format.CSV ? WrittenRows.inCsv(partial) : WrittenRows.inScript(partial);
            if (written != rows) {
                throw new IntegrityFailed(
                        "the tables have " + rows + " rows at the target, but " + written
                                + " were written; no file was made",
                        "pg_dump leaves out the rows of tables that belong to an extension: use --format csv");
            }
            return new Exported(file.path(), format, first.database(), names, rows, file.publish(partial));
        } catch (IOException e) {
            throw file.notWritten(e);
        }
    }

    private static long count(PostgresConnection session, List<SourceTable> tables) {
        Map<String, Long> rows = new HashMap<>();
        for (SourceTable table : tables) {
            String column =
                    table.columns().isEmpty() ? "" : " (" + table.columns().get(0) + ")";
            for (String name : table.stored()) {
                rows.put(
                        name,
                        await(session.query("COPY " + name + column + " TO '/dev/null'"))
                                .affected());
            }
        }
        return rows.values().stream().mapToLong(Long::longValue).sum();
    }

    /** The server writes the file itself: it runs as the same user. */
    private static void copy(ScratchServer server, SourceTable table, Path partial) {
        String header =
                table.columns().stream().map(column -> "NULL AS " + column).collect(Collectors.joining(", "));
        String columns = table.columns().isEmpty() ? "" : " (" + String.join(", ", table.columns()) + ")";
        String to = " TO PROGRAM " + ScratchServer.literal("command -p cat >>" + ShellWord.of(partial))
                + " (FORMAT csv, ENCODING 'UTF8'";
        String statements = "COPY (SELECT " + header + " WHERE false)" + to + ", HEADER)"
                + table.stored().stream()
                        .map(name -> "; COPY " + name + columns + to + ")")
                        .collect(Collectors.joining());
        server.in(table.database(), session -> await(session.query(statements)));
    }

    private List<String> dumpCommand(Path pgDump, List<String> names, List<SourceSequence> sequences) {
        List<String> command =
                new ArrayList<>(List.of(pgDump.toString(), "--no-password", "--strict-names", "--encoding=UTF8"));
        if (format == Format.DATA_ONLY) {
            command.add("--data-only");
        }
        names.forEach(name -> command.add("--table=" + name));
        sequences.forEach(sequence -> command.add("--exclude-table-data=" + sequence.name()));
        return command;
    }

    private static void dump(ScratchServer server, String database, List<String> command, Path partial)
            throws IOException {
        Path errors = server.place().root().resolve("pg_dump.log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(server.place().root().toFile())
                .redirectOutput(ProcessBuilder.Redirect.appendTo(partial.toFile()))
                .redirectError(errors.toFile());
        // PGHOSTADDR or PGSERVICE would lead to another server.
        builder.environment().keySet().removeIf(name -> name.startsWith("PG"));
        builder.environment().putAll(server.variables(database));
        builder.environment().put("PGCLIENTENCODING", "UTF8");
        Process process = builder.start();
        try {
            process.getOutputStream().close();
            awaitDone(Mono.fromFuture(process.onExit()));
        } finally {
            process.destroyForcibly();
        }
        if (process.exitValue() != 0) {
            try (InputStream said = Files.newInputStream(errors)) {
                throw new PostgresFailed(
                        command.get(0) + " ended with exit code " + process.exitValue() + "; no file was made",
                        null,
                        null,
                        new String(said.readNBytes(MOST_ERROR_BYTES), StandardCharsets.UTF_8)
                                .lines()
                                .toList(),
                        null);
            }
        }
    }
}
