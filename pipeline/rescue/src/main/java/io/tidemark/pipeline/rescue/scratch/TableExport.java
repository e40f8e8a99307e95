package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.search.names.WantedName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes tables of a scratch server into one new file with mode 0600. The file gets its name only when it is durable and has as many
 * rows as an application gets from the tables ({@link RowProof}).
 *
 * <p>The superuser reads tables with COPY, never with SELECT: the planner runs functions from a table's indexes and constraints, which are
 * the owner's code.
 */
public record TableExport(List<WantedName> tables, Format format, ExportFile file) {
    /** Without these settings, the database that loads a file could read some values differently. */
    public static final String FOR_LOADING = "SET array_nulls = on; SET xmloption = content;";

    private static final String ON_INSERT =
            "SELECT DISTINCT quote_ident(tgname) FROM pg_trigger WHERE tgrelid = ANY (%s) AND NOT tgisinternal AND tgenabled IN ('O', 'A') AND tgtype & 4 <> 0 ORDER BY 1";

    /** What the file contains. */
    public enum Format {
        /** A script that creates the tables and fills them. */
        SQL,
        /** A script with the rows alone. */
        DATA_ONLY,
        /** The rows of one table, after a line with the names of the columns. */
        CSV
    }

    /**
     * @param tables with their partitions and the tables that inherit from them
     * @param encoding of the file, as PostgreSQL calls it
     * @param storedNames the tables as a session of the scratch server must spell them
     */
    public record Exported(
            Path file,
            Format format,
            String database,
            List<String> tables,
            long rows,
            long bytes,
            String encoding,
            @Json.Inline Besides besides,
            @Json.Hidden List<String> storedNames) {}

    /**
     * What belongs to the tables besides their rows.
     *
     * @param largeObjects how many the file has
     * @param dependents the views, and the foreign keys of other tables, that the file has
     * @param leftOut what the file does not bring back
     * @param firingTriggers those that fire when the file is loaded
     * @param forcedRowSecurity the tables into which their owner can load the file only with BYPASSRLS
     * @param mergesChildren whether a CSV file has the rows of tables that inherit from its own
     */
    public record Besides(
            long largeObjects,
            List<String> dependents,
            List<String> leftOut,
            List<String> firingTriggers,
            List<String> forcedRowSecurity,
            @Json.Hidden boolean mergesChildren) {
        /** Returns sentences for the report. */
        public List<String> notes() {
            List<String> notes = new ArrayList<>();
            if (largeObjects > 0) {
                notes.add("the file also has the large objects of the rows: " + largeObjects);
            }
            if (!dependents.isEmpty()) {
                notes.add("the file also brings back, if they are missing: " + String.join(", ", dependents));
            }
            if (!leftOut.isEmpty()) {
                notes.add("the file does not bring back: " + String.join(", ", leftOut));
            }
            if (!firingTriggers.isEmpty()) {
                notes.add("loading a CSV file fires the triggers " + String.join(", ", firingTriggers)
                        + ", which may change these rows and others");
            }
            if (mergesChildren) {
                notes.add(
                        "the file also has the rows of the tables that inherit from this one, and COPY would put them into the parent");
            }
            return notes;
        }
    }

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
        return server.in(first.database(), session -> {
            server.requireFilesOf(session, names);
            try {
                return write(server, session, all, names, pgDump);
            } catch (IOException e) {
                throw file.notWritten(e);
            }
        });
    }

    private Exported write(
            ScratchServer server,
            PostgresConnection session,
            List<SourceTable> all,
            List<String> names,
            @Nullable Path pgDump)
            throws IOException {
        String database = all.get(0).database();
        RowProof proof = new RowProof(session, database, names);
        List<String> stored =
                all.stream().flatMap(table -> table.stored().stream()).toList();
        LargeObjects objects = LargeObjects.of(session, stored, server);
        Dependents dependents = format == Format.SQL ? Dependents.of(session, names) : Dependents.NONE;
        List<String> leftOut = new ArrayList<>(dependents.others());
        leftOut.addAll(objects.unsearched());
        boolean mergesChildren = pgDump == null && all.get(0).hasChildren();
        if (mergesChildren) {
            leftOut.add("the own columns of the child tables, and which of them each row was in");
        }
        Path partial = file.begin(server.place());
        ServerEncoding encoding = session.encoding();
        List<String> existing = List.of();
        if (pgDump == null) {
            existing = List.of(all.get(0).name());
            encoding = copy(server, session, all.get(0), partial);
            if (!objects.oids().isEmpty()) {
                leftOut.add(
                        "the large objects of the rows (" + objects.oids().size() + "), which only a script can have");
            }
        } else {
            TableScript script =
                    new TableScript(session, new PgDump(pgDump, server, database, encoding), names, partial);
            if (format == Format.SQL) {
                script.writeAll(objects, dependents);
                leftOut.addAll(ExtensionStorage.leftOut(session, names));
            } else {
                script.writeRows(objects);
                existing = script.copiedInto();
            }
        }
        TableReader.read(server, database, proof::require);
        requireAll(proof.rows(), partial);
        Function<List<String>, List<String>> shown = texts ->
                texts.stream().map(text -> StoredNames.shown(session, text)).toList();
        Besides besides = new Besides(
                pgDump == null ? 0 : objects.oids().size(),
                shown.apply(dependents.included()),
                shown.apply(leftOut),
                pgDump == null ? shown.apply(firingTriggers(session, names)) : List.of(),
                RowSecurity.forced(session, existing),
                mergesChildren);
        return new Exported(
                file.path(),
                format,
                database,
                shown.apply(names),
                proof.rows(),
                file.publish(partial),
                encoding.name(),
                besides,
                names);
    }

    private void requireAll(long rows, Path partial) throws IOException {
        long written = format == Format.CSV ? WrittenRows.inCsv(partial) : WrittenRows.inScript(partial);
        if (written != rows) {
            throw new IntegrityFailed(
                    "the tables have " + rows + " rows at the target, but " + written
                            + " were written; no file was made",
                    "pg_dump leaves out the rows of tables that belong to an extension: use --format csv");
        }
    }

    private static List<String> firingTriggers(PostgresConnection session, List<String> tables) {
        return awaitList(session.rows(String.format(Locale.ROOT, ON_INSERT, ScriptText.relations(tables)))
                .map(row -> ScratchServer.value(row, 0)));
    }

    /** Writes CSV in UTF-8, or else in the database's encoding if a text has no equivalent. Returns the encoding. */
    private static ServerEncoding copy(
            ScratchServer server, PostgresConnection session, SourceTable table, Path partial) throws IOException {
        Path link = Files.createSymbolicLink(server.place().root().resolve("rows.csv"), partial);
        if (session.encoding().isConvertible() || session.encoding().isKnown()) {
            try {
                awaitDone(session.query(copying(table, server.copyTo(link), ServerEncoding.UTF8)));
                return ServerEncoding.UTF8;
            } catch (PostgresFailed failure) {
                if (!StoredNames.hasNoEquivalent(failure)) {
                    throw failure;
                }
                Files.write(partial, new byte[0]);
            }
        }
        awaitDone(session.query(copying(table, server.copyTo(link), session.encoding())));
        return session.encoding();
    }

    /** The server writes the file itself: it runs as the same user. */
    private static String copying(SourceTable table, String destination, ServerEncoding encoding) {
        String header =
                table.columns().stream().map(column -> "NULL AS " + column).collect(Collectors.joining(", "));
        String columns = table.columns().isEmpty() ? "" : " (" + String.join(", ", table.columns()) + ")";
        String to = destination + " (FORMAT csv, ENCODING '" + encoding.name() + "'";
        return "COPY (SELECT " + header + " WHERE false)" + to + ", HEADER)"
                + table.stored().stream()
                        .map(name -> "; COPY " + name + columns + to + ")")
                        .collect(Collectors.joining());
    }
}
