package io.tidemark.pipeline.restore.scratch;

import static io.tidemark.pipeline.control.Await.await;
import static io.tidemark.pipeline.control.Await.awaitDone;

import io.tidemark.pipeline.catalog.names.WantedName;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.pipeline.failure.PostgresFailed;
import io.tidemark.pipeline.failure.RefusedForSafety;
import io.tidemark.pipeline.failure.StoreFailed;
import io.tidemark.pipeline.failure.SystemWords;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.postgres.PostgresConnection;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Writes tables of a scratch server into one new file with mode 0600. The file gets its name only when it is durable and has as many
 * rows as the tables.
 *
 * @param out the file, absolute
 */
public record TableExport(List<WantedName> tables, Format format, Path out, Plaintext plaintext) {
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

    /** Whether rows of a cluster that pg_tde encrypts may be written. */
    public enum Plaintext {
        ALLOWED,
        REFUSED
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

    /** Fails if the file exists, or cannot be made. */
    public void requireWritable() {
        if (Files.exists(out, LinkOption.NOFOLLOW_LINKS)) {
            throw new RefusedForSafety(
                    "'" + out + "' exists, and is not overwritten", "name another file, or remove this one");
        }
        Path directory = out.resolveSibling(".").normalize();
        if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
            throw new UsageError("--out: '" + directory + "' is not a directory that this user can write to");
        }
    }

    /** Fails unless the user allows rows of an encrypted cluster in the file. */
    public void requirePlaintextAllowed() {
        if (plaintext == Plaintext.REFUSED) {
            throw new RefusedForSafety(
                    "pg_tde encrypts this cluster, and '" + out + "' would have its rows unencrypted",
                    "add --allow-plaintext-file, and choose a place that is safe for them");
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
            requirePlaintextAllowed();
        }
        List<String> names = all.stream()
                .flatMap(table -> table.members().stream())
                .map(SourceTable.Member::name)
                .distinct()
                .toList();
        long rows = server.in(first.database(), session -> count(session, names));
        Path partial = out.resolveSibling("." + server.place().root().getFileName() + ".partial");
        try {
            server.place().alsoRemove(partial);
            Files.createFile(
                    partial, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            if (pgDump == null) {
                copy(server, first, partial);
            } else {
                dump(server, first.database(), names, pgDump, partial);
            }
            long written = format == Format.CSV ? WrittenRows.inCsv(partial) : WrittenRows.inScript(partial);
            if (written != rows) {
                throw new IntegrityFailed(
                        "the tables have " + rows + " rows at the target, but " + written
                                + " were written; no file was made",
                        "pg_dump leaves out the rows of tables that belong to an extension: use --format csv");
            }
            publish(partial);
            return new Exported(out, format, first.database(), names, rows, Files.size(out));
        } catch (IOException e) {
            throw new StoreFailed("cannot write '" + out + "': " + SystemWords.of(e), e);
        }
    }

    private static long count(PostgresConnection session, List<String> names) {
        long rows = 0;
        for (String name : names) {
            rows += Long.parseLong(ScratchServer.value(
                    await(session.query("SELECT pg_catalog.count(*) FROM ONLY " + name))
                            .single(),
                    0));
        }
        return rows;
    }

    /** The server writes the file itself: it runs as the same user. The settings make every value exact, and the same in each locale. */
    private static void copy(ScratchServer server, SourceTable table, Path file) {
        server.in(
                table.database(),
                session -> await(session.query(
                        "SET datestyle = ISO; SET intervalstyle = postgres; SET extra_float_digits = 3; COPY (SELECT "
                                + table.columns() + " FROM " + table.name() + ") TO "
                                + ScratchServer.literal(file.toString()) + " (FORMAT csv, HEADER, ENCODING 'UTF8')")));
    }

    private void dump(ScratchServer server, String database, List<String> names, Path pgDump, Path file)
            throws IOException {
        List<String> command =
                new ArrayList<>(List.of(pgDump.toString(), "--no-password", "--strict-names", "--encoding=UTF8"));
        if (format == Format.DATA_ONLY) {
            command.add("--data-only");
        }
        names.forEach(name -> command.add("--table=" + name));
        Path errors = server.place().root().resolve("pg_dump.log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(server.place().root().toFile())
                .redirectOutput(file.toFile())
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
                        pgDump + " ended with exit code " + process.exitValue() + "; no file was made",
                        null,
                        null,
                        new String(said.readNBytes(MOST_ERROR_BYTES), StandardCharsets.UTF_8)
                                .lines()
                                .toList(),
                        null);
            }
        }
    }

    private void publish(Path partial) throws IOException {
        try (FileChannel file = FileChannel.open(partial, StandardOpenOption.WRITE)) {
            file.force(/* metaData= */ true);
        }
        Files.move(partial, out);
        try (FileChannel directory = FileChannel.open(out.resolveSibling("."), StandardOpenOption.READ)) {
            directory.force(/* metaData= */ true);
        }
    }
}
