package io.tidemark.pipeline.rescue.scratch;

import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.search.names.RemovedObjects;
import io.tidemark.pipeline.search.names.WantedName;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes tables of a scratch server into a script or as CSV. That is published only when it has as many
 * rows as an application gets from the tables ({@link RowProof}).
 *
 * <p>The superuser reads tables with COPY, never with SELECT: the planner runs functions from a table's indexes and constraints, which are
 * the owner's code.
 *
 * @param loadAs the name under which each table comes back; empty for their own
 * @param condition null for all rows
 */
public record TableExport(
        List<WantedName> tables,
        Format format,
        ExportOutput output,
        ScriptFrame.Conflicts conflicts,
        List<CopyName> loadAs,
        @Nullable RowCondition condition) {

    /** @param schema null for that of the table */
    public record CopyName(@Nullable String schema, String name) {}
    /** Without these settings, the database that loads a file could read some values differently. */
    public static final String FOR_LOADING = "SET array_nulls = on; SET xmloption = content;";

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
     * @param file null for standard output
     * @param tables with their partitions and the tables that inherit from them
     * @param encoding of the file, as PostgreSQL calls it
     * @param storedNames the tables as a session of the scratch server must spell them
     */
    public record Exported(
            @Nullable Path file,
            Format format,
            String database,
            List<String> tables,
            long rows,
            long bytes,
            String encoding,
            @Json.Inline Besides besides,
            @Json.Inline Load load,
            @Json.Hidden List<String> storedNames) {}

    /**
     * What the printed commands need.
     *
     * @param columns those of the first table that the output has, quoted for SQL
     * @param guard the statements of {@link LoadGuard} for a COPY, with a blank after them; empty without pg_tde
     * @param loadAs the name of the first copy
     * @param copies the names of all, if there are several
     * @param droppedColumn the one that the statement of {@code --before} has dropped
     * @param update the statements that give today's tables their columns back from the copies
     * @param copyNotes sentences about the copies and these statements
     */
    public record Load(
            @Json.Hidden List<String> columns,
            @Json.Hidden boolean hasKey,
            @Json.Hidden String guard,
            @Json.IfPresent @Nullable String loadAs,
            @Json.IfPresent @Nullable List<String> copies,
            @Json.Hidden @Nullable String droppedColumn,
            @Json.IfPresent @Nullable String update,
            @Json.IfPresent @Nullable List<String> copyNotes) {}

    /**
     * The transaction before which the scratch server has stopped.
     *
     * @param removed what {@code --before} has found; null for other targets
     * @param commit null if the target names no transaction, or the export does not need it
     */
    public record Accident(
            @Nullable RemovedObjects removed, @Nullable NextCommit commit) {}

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
        /**
         * Returns sentences for the report.
         *
         * @param maker names what makes the dependents
         */
        public List<String> notes(String maker) {
            List<String> notes = new ArrayList<>();
            if (largeObjects > 0) {
                notes.add("the file also has the large objects of the rows: " + largeObjects);
            }
            if (!dependents.isEmpty()) {
                notes.add(maker + " also brings back, if they are missing: " + String.join(", ", dependents));
            }
            if (!leftOut.isEmpty()) {
                notes.add(maker + " does not bring back: " + String.join(", ", leftOut));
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
        loadAs = List.copyOf(loadAs);
        if (!loadAs.isEmpty() && format != Format.SQL) {
            throw new UsageError(
                    "--load-as makes new tables, so it takes neither --data-only nor CSV", "leave one of them out");
        }
        if (!loadAs.isEmpty() && loadAs.size() != tables.size()) {
            throw new UsageError(
                    "--load-as has " + Plural.of(loadAs.size(), "name") + " for " + Plural.of(tables.size(), "table"),
                    "give one --load-as for each --table, in the same order");
        }
    }

    /** Returns whether the export depends on what the next transaction does. */
    public boolean needsCommit() {
        return !loadAs.isEmpty() || (condition != null && format == Format.DATA_ONLY);
    }

    /** Returns whether the definitions come from pg_dump. */
    public boolean needsPgDump() {
        return format == Format.SQL && loadAs.isEmpty();
    }

    /**
     * @param database where the tables are; null to look in all
     * @param pgDump is asked only if definitions are needed
     */
    public Exported run(ScratchServer server, @Nullable String database, Supplier<Path> pgDump, Accident accident) {
        SourceTable first =
                SourceTable.find(server, database == null ? server.databases() : List.of(database), tables.get(0));
        List<SourceTable> all = Stream.concat(
                        Stream.of(first),
                        tables.stream().skip(1).map(name -> SourceTable.find(server, List.of(first.database()), name)))
                .toList();
        all.forEach(SourceTable::requireStored);
        if (needsPgDump()) {
            all.forEach(SourceTable::requireOwnDefinition);
        }
        if (all.stream().anyMatch(SourceTable::isEncrypted)) {
            output.requirePlaintextAllowed();
        }
        return server.in(first.database(), session -> {
            try {
                return new TableWriting(this, server, session, all, accident).write(pgDump);
            } catch (IOException | UncheckedIOException e) {
                throw output.notWritten(e);
            }
        });
    }
}
