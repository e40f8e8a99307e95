package io.tidemark.pipeline.rescue.undo;

import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.rescue.scratch.ExportOutput;
import io.tidemark.pipeline.rescue.scratch.LoadGuard;
import io.tidemark.pipeline.rescue.scratch.RowCondition;
import io.tidemark.pipeline.rescue.scratch.RowSecurity;
import io.tidemark.pipeline.rescue.scratch.ScratchPlace;
import io.tidemark.pipeline.rescue.scratch.ScratchServer;
import io.tidemark.pipeline.rescue.scratch.ScriptFrame;
import io.tidemark.pipeline.rescue.scratch.SourceSequence;
import io.tidemark.pipeline.search.names.WantedName;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Makes the script that reverses one transaction, or those of a period. One use. Blocks. */
public final class Undo implements TwoStates<Undo.Written> {
    private final Subject subject;
    private final Script script;
    private final SystemIdentifier system;
    private final ScratchPlace place;
    private final SecureRandom random;

    /** The tables that have rows in the script, by their numbers there. */
    private final Map<Integer, UndoTable> numbered = new TreeMap<>();

    private @Nullable RowDifference difference;

    /**
     * The rows that the user has chosen.
     *
     * @param tables only these are covered, with their partitions; empty for all
     * @param condition a row counts if it meets this in one of the two states; null for all rows
     */
    public record Request(List<WantedName> tables, @Nullable RowCondition condition, UndoneColumns columns) {
        public Request {
            tables = List.copyOf(tables);
        }

        /** Returns whether some changed rows of the tables may stay as they are. */
        public boolean isPartial() {
            return condition != null || !columns.areWholeRows();
        }
    }

    /** The transaction or period to undo, with its changes of rows and its DDL as the WAL has them. */
    public record Subject(Request request, LoggedTransaction transaction, RowTrail trail, KnownDdl ddl) {}

    /** Where the script goes, and what it does by default about conflicts. */
    public record Script(ScriptFrame.Conflicts conflicts, ExportOutput output) {}

    /**
     * What the transaction has done to one table. A row that has moved to another partition counts there, as updated.
     *
     * @param changedColumns those that differ in at least one updated row
     * @param unpaired how many of the deleted and inserted rows may in truth be updated ones. They are undone or skipped together
     */
    public record Table(
            String table, long deleted, long updated, long inserted, List<String> changedColumns, long unpaired) {}

    /**
     * The lists have the first few OIDs.
     *
     * @param saved the script brings these back if they are gone
     * @param created these stay, because later rows may refer to them
     * @param changed these have got another content, owner or privileges, and keep them
     */
    public record LargeObjectCounts(
            long saved, long created, List<Long> firstCreated, long changed, List<Long> firstChanged) {}

    /**
     * @param file null for standard output
     * @param xid for a period, that of the first undone transaction
     * @param commit for a period, that of the last one
     * @param isEncrypted whether the script also sets {@code temp_file_limit}
     * @param otherTables those that the transaction has changed too, and that the request leaves out
     * @param forcedRowSecurity the tables that their owner can use in the script only with BYPASSRLS
     */
    public record Written(
            @Nullable Path file,
            String database,
            long xid,
            Lsn commit,
            List<Table> tables,
            long bytes,
            boolean isEncrypted,
            LargeObjectCounts largeObjects,
            List<String> otherTables,
            List<String> forcedRowSecurity) {}

    /** @param place lives as long as this object */
    public Undo(Subject subject, Script script, SystemIdentifier system, ScratchPlace place, SecureRandom random) {
        this.subject = subject;
        this.script = script;
        this.system = system;
        this.place = place;
        this.random = random;
    }

    /** Returns the error for a transaction that no script can reverse. */
    public static RefusedForSafety refused(String why) {
        return new RefusedForSafety(
                "the transaction cannot be undone for certain: " + ServerEncoding.shown(why),
                "--table NAME limits the script to other tables. Without --undo, extract writes a whole table as it was before the transaction");
    }

    @Override
    public void readAfter(ScratchServer after) {
        LoggedTransaction.Period period = subject.transaction().period();
        try {
            difference = new RowDifference(
                    after,
                    subject,
                    period == null ? Set.of() : period.staying(),
                    (from, to, step) -> {},
                    place.root(),
                    random);
            difference.readAfter(after);
        } catch (UncheckedIOException e) {
            throw script.output().notWritten(e);
        }
    }

    /** Publishes the script once it is proved. */
    @Override
    public Written readBefore(ScratchServer before) {
        RowDifference rows = requireNonNull(difference);
        ChosenTables tables = rows.tables();
        Map<Long, UndoTable> earlier = rows.earlierTables(before);
        List<UndoTable> truncated =
                earlier.values().stream().filter(subject.ddl()::truncates).toList();
        // TRUNCATE … RESTART IDENTITY has set them back behind the rows that return.
        List<SourceSequence> sequences =
                before.in(tables.database(), session -> SourceSequence.of(session, UndoTable.oids(truncated)));
        OldOrphans orphans = before.in(
                tables.database(), session -> new OldOrphans(before, session, UndoTable.oids(tables.covered())));
        boolean isEncrypted = before.in(tables.database(), LoadGuard::isNeeded);
        try (ExportOutput.Draft draft = script.output().draft(place)) {
            UndoScript out = new UndoScript(
                    draft.out(),
                    subject,
                    script.conflicts(),
                    new UndoScript.Target(system, rows.encoding(), isEncrypted, rows.labels(), sequences));
            rows.readBefore(before, earlier, chosen -> write(chosen, rows, out), reader -> {
                rows.objects().write(reader, out);
                orphans.write(reader, out);
            });
            List<Table> counted = requireReversible(before, rows);
            List<String> secured = before.in(
                    tables.database(),
                    session -> RowSecurity.forcedWithRelated(session, UndoTable.oids(List.copyOf(numbered.values()))));
            RowChains chains = rows.chains();
            out.finish(
                    numbered,
                    rows.pairs(),
                    rows.columns(),
                    chains == null || subject.request().isPartial() ? 0 : chains.lost());
            return new Written(
                    script.output().path(),
                    tables.database(),
                    subject.transaction().xid(),
                    subject.transaction().commit(),
                    counted,
                    draft.publish(),
                    isEncrypted,
                    rows.objects().counted(),
                    tables.others().stream().map(UndoTable::shown).toList(),
                    secured);
        } catch (IOException | UncheckedIOException e) {
            throw script.output().notWritten(e);
        }
    }

    private void write(RowPairs.Chosen chosen, RowDifference rows, UndoScript out) {
        numbered.put(chosen.number(), chosen.table());
        RowChains chains = rows.chains();
        if (chains != null && chains.isShared(chosen.side(), chosen.place())) {
            out.shared(chosen.pair());
        }
        out.row(chosen);
        if (chosen.side() == UndoScript.Side.OLD) {
            rows.objects().addReferences(chosen);
        }
    }

    /** Returns what the script sets back. */
    private List<Table> requireReversible(ScratchServer before, RowDifference rows) {
        Request request = subject.request();
        List<RowVersions> changed = rows.requireOnlyRows();
        List<Long> overwritten = rows.objects().counted().firstChanged();
        if (!overwritten.isEmpty() && request.tables().isEmpty()) {
            throw refused("it has changed large objects in place, such as " + overwritten.get(0)
                    + RowDifference.whereTheRowsAre(changed));
        }
        if (changed.isEmpty()) {
            throw new RefusedForSafety(subject.transaction().words() + " has changed no rows"
                    + (request.tables().isEmpty() ? "" : " of these tables") + ": there is nothing to undo");
        }
        changed.forEach(RowVersions::requireDistinct);
        if (request.isPartial() && !rows.pairs().unpaired().isEmpty()) {
            throw new RefusedForSafety(
                    "the WAL does not show which of the deleted and inserted rows are one updated row, so they can only be undone together",
                    "leave --where and --column out, or load the old table beside today's with --load-as");
        }
        List<Table> counted = rows.pairs().counted();
        // The way back from a migration asks for these without knowing whether any differ.
        boolean mayBeEmpty = request.columns().equals(UndoneColumns.UNALTERED) && request.condition() == null;
        if (counted.isEmpty() && !mayBeEmpty) {
            throw new RefusedForSafety(subject.transaction().words()
                    + (request.columns().areWholeRows() ? " has changed no row" : " has updated none of these columns")
                    + (request.condition() == null
                            ? ""
                            : (request.columns().areWholeRows() ? "" : " in a row") + " that matches --where")
                    + ": there is nothing to undo");
        }
        List<UndoTable> leftOut = new ArrayList<>(rows.tables().others());
        leftOut.addAll(request.condition() == null ? List.of() : rows.pairs().withOtherRows());
        FollowedKeys.requireParents(
                before.in(
                        rows.tables().database(),
                        session ->
                                FollowedKeys.from(session, leftOut, rows.pairs().otherColumns())),
                counted);
        return counted;
    }

    @Override
    public void close() {
        try {
            if (difference != null) {
                difference.close();
            }
        } catch (UncheckedIOException e) {
            throw script.output().notWritten(e);
        }
    }
}
