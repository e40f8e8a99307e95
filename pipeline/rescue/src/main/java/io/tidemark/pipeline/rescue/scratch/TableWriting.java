package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.rescue.scratch.TableExport.Format;
import io.tidemark.pipeline.search.names.RemovedObjects;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Carries out one {@link TableExport}: counts the rows, writes them, and publishes the output if it has them all. One use. Blocks. */
final class TableWriting {
    private static final String ON_INSERT =
            "SELECT DISTINCT quote_ident(tgname) FROM pg_trigger WHERE tgrelid = ANY (%s) AND NOT tgisinternal AND tgenabled IN ('O', 'A') AND tgtype & 4 <> 0 ORDER BY 1";

    private final TableExport asked;
    private final ScratchServer server;
    private final PostgresConnection session;
    private final List<SourceTable> all;
    private final SourceTable first;
    private final List<String> names;
    private final RowProof proof;
    private final LostRows lost;
    private final @Nullable TableCopy copy;
    private final LargeObjects objects;
    private final Dependents dependents;
    private final List<String> leftOut = new ArrayList<>();
    private List<String> existing = List.of();
    private ServerEncoding encoding;

    TableWriting(
            TableExport asked,
            ScratchServer server,
            PostgresConnection session,
            List<SourceTable> all,
            @Nullable RemovedObjects accident)
            throws IOException {
        this.asked = asked;
        this.server = server;
        this.session = session;
        this.all = all;
        this.first = all.get(0);
        this.names = all.stream()
                .flatMap(table -> table.members().stream())
                .map(SourceTable.Member::name)
                .distinct()
                .toList();
        server.requireFilesOf(session, names);
        this.proof = new RowProof(session, first.database(), names);
        this.lost = new LostRows(all, proof, accident);
        this.copy = asked.loadAs() == null ? null : TableCopy.of(session, first, asked.loadAs());
        this.objects = LargeObjects.of(
                session, all.stream().flatMap(table -> table.stored().stream()).toList(), server);
        this.dependents = asked.needsPgDump() ? Dependents.of(session, names) : Dependents.NONE;
        this.encoding = session.encoding();
    }

    TableExport.Exported write(@Nullable Path pgDump) throws IOException {
        boolean isCsv = asked.format() == Format.CSV;
        List<TableScript.Counted> loads =
                counted(isCsv ? List.of() : copy == null ? RowLoad.of(session, names) : List.of(copy.load(session)));
        leftOut.addAll(dependents.others());
        leftOut.addAll(objects.unsearched());
        if ((isCsv || copy != null) && first.hasChildren()) {
            leftOut.add("the own columns of the child tables, and which of them each row was in");
        }
        try (ExportOutput.Draft draft = asked.output().draft(server.place())) {
            RowCopy rows = new RowCopy(server, session);
            long written = isCsv ? writeCsv(rows, draft.out()) : writeScript(loads, pgDump, rows, draft.out());
            if (written != proof.rows()) {
                throw new IntegrityFailed("the tables have " + proof.rows() + " rows at the target, but " + written
                        + " have come from the scratch server; nothing was written");
            }
            TableExport.Besides besides = besides();
            TableExport.Load load = load();
            List<String> shown = shown(names);
            return new TableExport.Exported(
                    asked.output().path(),
                    asked.format(),
                    first.database(),
                    shown,
                    proof.rows(),
                    draft.publish(),
                    encoding.name(),
                    besides,
                    load,
                    names);
        }
    }

    /** Reads the tables as an application would, and fails if that gives other rows, or none. */
    private List<TableScript.Counted> counted(List<RowLoad> loads) {
        Map<String, Long> rows = lost.atTarget();
        Map<String, Long> removed = asked.format() == Format.DATA_ONLY ? lost.removed() : Map.of();
        List<TableScript.Counted> counted = new ArrayList<>();
        TableReader.read(server, first.database(), reader -> {
            awaitDone(reader.query(ScriptFrame.SETTINGS));
            for (RowLoad load : loads) {
                counted.add(new TableScript.Counted(
                        load,
                        sum(load, rows),
                        load.digest(reader),
                        removed.keySet().containsAll(load.sources()) ? Long.valueOf(sum(load, removed)) : null));
            }
            lost.requireValues(reader);
            proof.require(reader);
        });
        if (proof.rows() == 0 && (!asked.needsPgDump() || lost.isOfRows())) {
            throw LostRows.nothing(StoredNames.shown(session, first.name())
                    + (all.size() > 1 ? " and the other tables have" : " has") + " no rows");
        }
        return counted;
    }

    private static long sum(RowLoad load, Map<String, Long> rows) {
        return load.sources().stream()
                .mapToLong(source -> rows.getOrDefault(source, 0L))
                .sum();
    }

    private long writeScript(List<TableScript.Counted> loads, @Nullable Path pgDump, RowCopy rows, OutputStream out)
            throws IOException {
        TableScript script = new TableScript(
                session,
                names,
                loads,
                new TableScript.Choices(asked.conflicts(), all.stream().anyMatch(SourceTable::isEncrypted), objects),
                rows,
                out);
        if (copy != null) {
            script.writeCopy(copy);
        } else if (pgDump != null) {
            script.writeAll(new PgDump(pgDump, server, first.database(), encoding), dependents);
            leftOut.addAll(ExtensionStorage.leftOut(session, names));
        } else {
            script.writeRows();
            existing = script.copiedInto();
        }
        return script.written();
    }

    private long writeCsv(RowCopy rows, OutputStream out) throws IOException {
        existing = List.of(first.name());
        if (!objects.oids().isEmpty()) {
            leftOut.add("the large objects of the rows (" + objects.oids().size() + "), which only a script can have");
        }
        String columns = first.columns().isEmpty() ? "" : " (" + String.join(", ", first.columns()) + ")";
        encoding = fitsUtf8(columns) ? ServerEncoding.UTF8 : encoding;
        String options = " (FORMAT csv, ENCODING '" + encoding.name() + "'";
        String header =
                first.columns().stream().map(column -> "NULL AS " + column).collect(Collectors.joining(", "));
        long lines = rows.copy("(SELECT " + header + " WHERE false)", options + ", HEADER)", RowCopy.Form.CSV, out);
        for (String table : first.stored()) {
            lines += rows.copy(table + columns, options + ")", RowCopy.Form.CSV, out);
        }
        return lines - 1;
    }

    /** Returns whether each text has an equivalent in UTF-8. */
    private boolean fitsUtf8(String columns) {
        if (encoding.name().equals(ServerEncoding.UTF8.name()) || !(encoding.isConvertible() || encoding.isKnown())) {
            return encoding.name().equals(ServerEncoding.UTF8.name());
        }
        try {
            first.stored()
                    .forEach(table -> awaitDone(session.query(
                            "COPY " + table + columns + " TO '/dev/null' (FORMAT csv, HEADER, ENCODING 'UTF8')")));
            return true;
        } catch (PostgresFailed failure) {
            if (StoredNames.hasNoEquivalent(failure)) {
                return false;
            }
            throw failure;
        }
    }

    private TableExport.Besides besides() {
        boolean isCsv = asked.format() == Format.CSV;
        return new TableExport.Besides(
                isCsv ? 0 : objects.oids().size(),
                shown(dependents.included()),
                shown(leftOut),
                isCsv
                        ? shown(awaitList(
                                session.rows(String.format(Locale.ROOT, ON_INSERT, ScriptText.relations(names)))
                                        .map(row -> value(row, 0))))
                        : List.of(),
                RowSecurity.forced(session, existing),
                isCsv && first.hasChildren());
    }

    private TableExport.Load load() {
        TableCopy made = copy;
        return new TableExport.Load(
                shown(first.columns()),
                !TableKey.of(session, Long.toString(first.oid())).isEmpty(),
                made == null ? null : StoredNames.shown(session, made.name()),
                lost.column().orElse(null),
                made == null
                        ? null
                        : lost.column()
                                .flatMap(column -> made.columnBack(session, column))
                                .map(text -> StoredNames.shown(session, text))
                                .orElse(null));
    }

    private List<String> shown(List<String> texts) {
        return texts.stream().map(text -> StoredNames.shown(session, text)).toList();
    }
}
