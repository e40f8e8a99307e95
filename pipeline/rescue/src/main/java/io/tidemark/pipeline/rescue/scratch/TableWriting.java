package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.rescue.scratch.TableExport.Format;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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
    private final List<TableCopy> copies;
    private final @Nullable NextCommit commit;
    private final @Nullable ColumnsBack back;
    private final List<String> stored;
    private final ChosenRows chosen;
    private final Dependents dependents;
    private final List<String> leftOut = new ArrayList<>();
    private List<String> existing = List.of();
    private LargeObjects objects = new LargeObjects(List.of(), List.of());
    private ServerEncoding encoding;

    TableWriting(
            TableExport asked,
            ScratchServer server,
            PostgresConnection session,
            List<SourceTable> all,
            TableExport.Accident accident) {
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
        this.lost = new LostRows(all, proof, accident.removed());
        this.commit = accident.commit();
        this.copies = IntStream.range(0, asked.loadAs().size())
                .mapToObj(i -> TableCopy.of(session, all.get(i), asked.loadAs().get(i)))
                .toList();
        if (copies.stream().map(TableCopy::name).distinct().count() < copies.size()) {
            throw new UsageError("--load-as gives two tables the same name", "choose a name for each");
        }
        RowCondition condition = asked.condition();
        this.back = copies.isEmpty() || commit == null ? null : new ColumnsBack(session, copies, commit);
        this.stored = all.stream()
                .flatMap(table -> table.stored().stream())
                .distinct()
                .toList();
        this.chosen =
                condition == null ? ChosenRows.ALL : ChosenRows.matching(condition, session, stored, asked.tables());
        this.dependents = asked.needsPgDump() ? Dependents.of(session, names) : Dependents.NONE;
        this.encoding = session.encoding();
    }

    /** Returns null unless the script has a procedure. A copy with only some rows would leave the others without their values. */
    private @Nullable ColumnsBack offered() {
        return back != null && back.isPossible() && asked.condition() == null ? back : null;
    }

    TableExport.Exported write(Supplier<Path> pgDump) throws IOException {
        boolean isCsv = asked.format() == Format.CSV;
        List<TableScript.Counted> loads = counted(
                isCsv
                        ? List.of()
                        : copies.isEmpty()
                                ? RowLoad.of(session, names)
                                : copies.stream()
                                        .map(copy -> copy.load(session))
                                        .toList());
        // The digests have xml as production prints it.
        StoredXml.printUnchanged(server, first.database());
        objects = LargeObjects.of(session, stored, server, chosen);
        leftOut.addAll(dependents.others());
        leftOut.addAll(objects.unsearched());
        leftOut.addAll(back == null || asked.condition() != null ? List.of() : back.leftOut());
        if ((isCsv || !copies.isEmpty()) && all.stream().anyMatch(SourceTable::hasChildren)) {
            leftOut.add("the own columns of the child tables, and which of them each row was in");
        }
        // A row counts once for each copy that has it, as with a parent and its partition.
        long expected = copies.isEmpty()
                ? chosenRows()
                : loads.stream().mapToLong(TableScript.Counted::rows).sum();
        try (ExportOutput.Draft draft = asked.output().draft(server.place())) {
            RowCopy rows = new RowCopy(server, session);
            long written = isCsv ? writeCsv(rows, draft.out()) : writeScript(loads, pgDump, rows, draft.out());
            if (written != expected) {
                throw new IntegrityFailed("the tables have " + expected + " rows at the target, but " + written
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
                    expected,
                    draft.publish(),
                    encoding.name(),
                    besides,
                    load,
                    names);
        }
    }

    /** Reads the tables as an application would, and fails if that gives other rows, or none. */
    private List<TableScript.Counted> counted(List<RowLoad> loads) {
        List<TableScript.Counted> counted = new ArrayList<>();
        TableReader.read(server, first.database(), reader -> {
            awaitDone(reader.query(ScriptFrame.SETTINGS));
            chosen.find(reader);
            Map<String, Long> rows = lost.atTarget(chosen);
            Map<String, Long> removed =
                    asked.format() == Format.DATA_ONLY ? lost.removed(reader, chosen, commit) : Map.of();
            for (RowLoad load : loads) {
                counted.add(new TableScript.Counted(
                        load,
                        sum(load, rows),
                        load.digest(reader, chosen),
                        removed.keySet().containsAll(load.sources()) ? Long.valueOf(sum(load, removed)) : null));
            }
            lost.requireValues(reader);
            proof.require(reader);
        });
        boolean hasDefinitions = offered() != null || (asked.needsPgDump() && !lost.isOfRows());
        if (chosenRows() == 0 && (!hasDefinitions || asked.condition() != null)) {
            throw LostRows.nothing(StoredNames.shown(session, first.name())
                    + (all.size() > 1 ? " and the other tables have" : " has") + " no rows"
                    + (asked.condition() == null ? "" : " that match --where"));
        }
        return counted;
    }

    private long chosenRows() {
        return lost.atTarget(chosen).values().stream()
                .mapToLong(Long::longValue)
                .sum();
    }

    private static long sum(RowLoad load, Map<String, Long> rows) {
        return load.sources().stream()
                .mapToLong(source -> rows.getOrDefault(source, 0L))
                .sum();
    }

    private long writeScript(List<TableScript.Counted> loads, Supplier<Path> pgDump, RowCopy rows, OutputStream out)
            throws IOException {
        TableScript script = new TableScript(
                session,
                names,
                loads,
                new TableScript.Choices(
                        asked.conflicts(), all.stream().anyMatch(SourceTable::isEncrypted), objects, chosen),
                rows,
                out);
        Supplier<PgDump> dump = () -> new PgDump(pgDump.get(), server, first.database(), encoding);
        if (!copies.isEmpty()) {
            script.writeCopies(copies, offered(), dump);
        } else if (asked.needsPgDump()) {
            script.writeAll(dump.get(), dependents);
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
        long lines = rows.copy(
                "(SELECT " + header + " WHERE false)", options + ", HEADER)", RowCopy.Form.CSV, () -> true, out);
        for (String table : first.stored()) {
            lines += rows.copy(table + columns, options + ")", RowCopy.Form.CSV, chosen.inOrder(table), out);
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
        ColumnsBack offered = offered();
        return new TableExport.Besides(
                isCsv ? 0 : objects.oids().size(),
                shown(offered == null ? dependents.included() : offered.included()),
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
        ColumnsBack offered = offered();
        List<String> made = shown(copies.stream().map(TableCopy::name).toList());
        List<String> notes = new ArrayList<>();
        copies.forEach(copy -> notes.add(copy.note(session)));
        if (back != null && back.isPossible() && offered == null) {
            notes.add("to give today's tables their columns back, a copy needs all rows: leave --where out");
        } else if (back != null) {
            notes.addAll(back.notes());
        }
        return new TableExport.Load(
                shown(first.columns()),
                !TableKey.of(session, Long.toString(first.oid())).isEmpty(),
                LoadGuard.isNeeded(session) ? LoadGuard.forCommand() + " " : "",
                made.isEmpty() ? null : made.get(0),
                made.size() > 1 ? made : null,
                lost.column().orElse(null),
                offered == null ? null : StoredNames.shown(session, offered.call()),
                made.isEmpty() ? null : shown(notes));
    }

    private List<String> shown(List<String> texts) {
        return texts.stream().map(text -> StoredNames.shown(session, text)).toList();
    }
}
