package io.tidemark.pipeline.rescue.undo;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.SqlText;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.rescue.scratch.EnumLabels;
import io.tidemark.pipeline.rescue.scratch.ExportOutput;
import io.tidemark.pipeline.rescue.scratch.RowSecurity;
import io.tidemark.pipeline.rescue.scratch.ScratchPlace;
import io.tidemark.pipeline.rescue.scratch.ScratchServer;
import io.tidemark.pipeline.rescue.scratch.ScriptFrame;
import io.tidemark.pipeline.rescue.scratch.StoredNames;
import io.tidemark.pipeline.rescue.scratch.TableReader;
import io.tidemark.pipeline.rescue.undo.LoggedTransaction.Pages;
import io.tidemark.pipeline.search.names.WantedName;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Makes the script that reverses one transaction, or those of a period. It reads a scratch server just after the last commit, and then one just before the first. They
 * need not run at the same time. One use. Blocks.
 */
public final class Undo implements AutoCloseable {
    private final LoggedTransaction transaction;
    private final RowTrail trail;
    private final SystemIdentifier system;
    private final Request request;
    private final ScratchPlace place;
    private final SecureRandom random;
    private final List<RowVersions> versions = new ArrayList<>();
    private final LostObjects objects;
    private List<UndoTable> otherTables = List.of();
    private @Nullable UnseenChanges unseen;
    private @Nullable RowPairs pairs;
    private @Nullable UndoScript script;
    private ExportOutput.@Nullable Draft draft;
    private @Nullable RowChains chains;
    private EnumLabels labels = new EnumLabels(List.of());
    private Set<String> columns = Set.of();
    private String database = "";

    /**
     * @param tables only these are covered, with their partitions; empty for all
     * @param columns only these are set back, in updated rows; empty for whole rows
     */
    public record Request(
            List<WantedName> tables, List<String> columns, ScriptFrame.Conflicts conflicts, ExportOutput output) {
        public Request {
            tables = List.copyOf(tables);
            columns = List.copyOf(columns);
        }
    }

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
     * @param xid for a period, that of the first transaction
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
    public Undo(
            LoggedTransaction transaction,
            RowTrail trail,
            SystemIdentifier system,
            Request request,
            ScratchPlace place,
            SecureRandom random) {
        this.transaction = transaction;
        this.trail = trail;
        this.system = system;
        this.request = request;
        this.place = place;
        this.random = random;
        this.objects = new LostObjects(place.root());
    }

    static RefusedForSafety refused(String why) {
        return new RefusedForSafety(
                "the transaction cannot be undone for certain: " + ServerEncoding.shown(why),
                "--table NAME limits the script to other tables. Without --undo, extract writes a whole table as it was before the transaction");
    }

    /** Reads the server that has replayed the commit, and nothing after it. */
    public void readAfter(ScratchServer server) {
        database = database(server);
        List<String> named = request.tables().stream()
                .flatMap(name -> server.storedTables(database, name).stream())
                .toList();
        UnseenChanges changes = server.in(database, session -> new UnseenChanges(session, database, named));
        unseen = changes;
        List<UndoTable> tables = server.in(database, session -> {
            List<UndoTable> found =
                    tables(session, named).stream().filter(changes::isHeap).toList();
            server.requireFilesOf(session, oids(found));
            labels = EnumLabels.of(session, oids(found));
            columns = columns(session, found);
            return found;
        });
        UndoScript.Target target = new UndoScript.Target(
                system, server.in(database, PostgresConnection::encoding), isEncrypted(tables), labels);
        try {
            LoggedTransaction.Period period = transaction.period();
            chains = period == null ? null : new RowChains(period.staying(), trail.versions(), place.root());
            NumberMap origins = origins(server, tables);
            draft = request.output().draft(place);
            UndoScript opened = new UndoScript(draft.out(), transaction.words(), request, target, random);
            script = opened;
            pairs = new RowPairs(opened, objects, transaction, trail, origins, chains, columns, place.root());
            tables.forEach(table ->
                    versions.add(new RowVersions(table, transaction, trail, chains, opened, this::take, place.root())));
            read(server, session -> versions.forEach(table -> table.readAfter(session)));
        } catch (IOException | UncheckedIOException e) {
            throw request.output().notWritten(e);
        }
    }

    private Set<String> columns(PostgresConnection session, List<UndoTable> tables) {
        Set<String> found = new TreeSet<>();
        for (String typed : request.columns()) {
            found.add(StoredNames.quotedSpellings(session, typed).stream()
                    .filter(name -> tables.stream()
                            .anyMatch(
                                    table -> table.isOfUser() && table.columns().contains(name)))
                    .findFirst()
                    .orElseThrow(
                            () -> new UsageError("--column: none of the tables to undo has a column '" + typed + "'")));
        }
        return found;
    }

    /** Follows the rows, also in the tables that the script leaves out. Fails if a row has moved between the two kinds. */
    private NumberMap origins(ScratchServer server, List<UndoTable> covered) {
        Set<Long> oids = covered.stream().map(UndoTable::oid).collect(Collectors.toSet());
        List<UndoTable> logged = server.in(
                database, session -> UndoTable.read(session, LoggedTransaction.relationsOf(transaction.pages())));
        otherTables = logged.stream()
                .filter(table -> table.isOfUser() && !oids.contains(table.oid()))
                .toList();
        return trail.origins(logged, chains, (from, to) -> {
            if (oids.contains(from.oid()) != oids.contains(to.oid())) {
                throw new RefusedForSafety(
                        ServerEncoding.shown("the transaction has moved rows between " + from.name() + " and "
                                + to.name() + ", and a script for only one of them would lose or double these rows"),
                        "give --table the name of the partitioned table");
            }
        });
    }

    private void take(UndoTable table, UndoScript.Side side, long at, UUID identity, String line) {
        if (table.isOfLargeObjects()) {
            objects.add(table, side, Long.parseLong(line));
        } else if (table.isOfUser() && side == UndoScript.Side.NEW) {
            requireNonNull(pairs).addNew(table, at, identity, line);
        } else if (table.isOfUser()) {
            requireNonNull(pairs).addOld(table, at, identity, line);
        }
    }

    /** Reads the server that has stopped before the commit, and publishes the script. */
    public Written readBefore(ScratchServer server) {
        UndoScript opened = requireNonNull(script);
        RowPairs paired = requireNonNull(pairs);
        try {
            List<FollowedKeys.Cascade> cascades = server.in(database, session -> {
                server.requireFilesOf(
                        session, oids(versions.stream().map(RowVersions::table).toList()));
                requireSameDefinitions(session);
                // The undone work itself may have renamed a label.
                awaitDone(session.query("BEGIN READ WRITE; " + labels.rename() + "COMMIT"));
                return FollowedKeys.from(session, otherTables);
            });
            OldOrphans orphans = server.in(
                    database,
                    session -> new OldOrphans(
                            server,
                            session,
                            oids(versions.stream().map(RowVersions::table).toList())));
            read(server, session -> {
                versions.forEach(table -> table.readBefore(session));
                objects.write(session, opened);
                orphans.write(session, opened);
            });
            List<RowVersions> changed = versions.stream()
                    .filter(one -> one.hasChanged() && !one.table().isOfLargeObjects())
                    .toList();
            requireNonNull(unseen)
                    .requireNoStorageAmong(
                            changed.stream().map(RowVersions::table).toList());
            requireOnlyRows(changed);
            changed.forEach(RowVersions::requireDistinct);
            List<Table> counted = paired.counted();
            if (counted.isEmpty() && !columns.isEmpty()) {
                throw new RefusedForSafety(
                        transaction.words() + " has updated none of these columns: there is nothing to undo");
            }
            FollowedKeys.requireParents(cascades, counted);
            List<String> secured =
                    server.in(database, session -> RowSecurity.forcedWithRelated(session, oids(paired.tables())));
            opened.finish(
                    paired.tables(),
                    paired.unpaired(),
                    columns,
                    chains == null || !columns.isEmpty() ? 0 : chains.lost());
            return new Written(
                    request.output().path(),
                    database,
                    transaction.xid(),
                    transaction.commit(),
                    counted,
                    requireNonNull(draft).publish(),
                    isEncrypted(versions.stream().map(RowVersions::table).toList()),
                    objects.counted(),
                    otherTables.stream()
                            .map(table -> ServerEncoding.shown(table.name()))
                            .toList(),
                    secured);
        } catch (IOException | UncheckedIOException e) {
            throw request.output().notWritten(e);
        }
    }

    private static List<String> oids(List<UndoTable> tables) {
        return tables.stream().map(table -> Long.toString(table.oid())).toList();
    }

    private static boolean isEncrypted(List<UndoTable> tables) {
        return tables.stream().anyMatch(UndoTable::isEncrypted);
    }

    private void read(ScratchServer server, Consumer<PostgresConnection> steps) {
        Consumer<PostgresConnection> check =
                requireNonNull(unseen).check(server, transaction.isComplete() ? otherTables : null);
        TableReader.read(server, database, session -> {
            check.accept(session);
            awaitDone(session.query(ScriptFrame.SETTINGS));
            steps.accept(session);
        });
    }

    private String database(ScratchServer server) {
        Map<Long, String> all = server.databasesByOid();
        Long oid = transaction.database().orElse(null);
        if (oid != null && all.containsKey(oid)) {
            return all.get(oid);
        }
        if (oid != null) {
            throw new UsageError(
                    "transaction " + transaction.xid() + " ran in another database, with OID " + oid,
                    "leave --database out");
        }
        List<String> named = server.wantedDatabases();
        if (transaction.isComplete()) {
            throw new RefusedForSafety(
                    "transaction " + transaction.xid() + " has changed no rows of a database that the WAL records");
        }
        if (named.size() != 1) {
            throw new UsageError(
                    "transaction " + transaction.xid() + " began before the backup, so its database is not known",
                    "name it: --database NAME");
        }
        return named.get(0);
    }

    /** A table that the user has named is looked at in any case, to see whether it was truncated or altered. */
    private List<UndoTable> tables(PostgresConnection session, List<String> named) {
        String logged = transaction.isComplete()
                ? LoggedTransaction.relationsOf(transaction.pages())
                : "SELECT oid, " + Pages.ALL.first() + " AS first, " + Pages.ALL.last() + " AS last FROM pg_class";
        String relations = request.tables().isEmpty()
                ? logged
                : "SELECT oid, coalesce(first, 0) AS first, coalesce(last, 0) AS last FROM (SELECT DISTINCT unnest(ARRAY["
                        + named.stream().map(SqlText::literal).collect(Collectors.joining(", "))
                        + (transaction.period() == null ? ", 'pg_largeobject', 'pg_largeobject_metadata'" : "")
                        + "]::regclass[])::oid AS oid) named LEFT JOIN ("
                        + logged + ") logged USING (oid)";
        return UndoTable.read(session, relations).stream()
                .map(table -> table.isOfUser() ? table.withKey(session) : table)
                .toList();
    }

    private void requireSameDefinitions(PostgresConnection session) {
        String relations = versions.stream()
                .map(one -> Long.toString(one.table().oid()))
                .collect(Collectors.joining(",", "SELECT unnest('{", "}'::oid[]) AS oid, 0 AS first, 0 AS last"));
        Map<Long, UndoTable> before =
                UndoTable.read(session, relations).stream().collect(Collectors.toMap(UndoTable::oid, table -> table));
        for (RowVersions one : versions) {
            UndoTable was = before.get(one.table().oid());
            // Other work may have added a partition within a period.
            if (was == null ? transaction.period() == null : !was.hasSameDefinition(one.table())) {
                throw refused(
                        transaction.period() == null
                                ? "it has created, altered or truncated "
                                        + one.table().name()
                                : one.table().name() + " was altered, rewritten or truncated within the period");
            }
        }
    }

    private void requireOnlyRows(List<RowVersions> changed) {
        Map<Boolean, List<String>> names = changed.stream()
                .map(RowVersions::table)
                .collect(Collectors.partitioningBy(
                        UndoTable::isOfUser, Collectors.mapping(UndoTable::name, Collectors.toList())));
        List<String> ofUser = names.getOrDefault(true, List.of());
        List<String> others = names.getOrDefault(false, List.of());
        String rest = ofUser.isEmpty() ? "" : "; its other rows are in " + String.join(", ", ofUser);
        if (!others.isEmpty()) {
            throw refused("it has also run DDL, which shows in " + String.join(", ", others) + rest);
        }
        List<Long> overwritten = objects.counted().firstChanged();
        if (!overwritten.isEmpty() && request.tables().isEmpty()) {
            throw refused("it has changed large objects in place, such as " + overwritten.get(0) + rest);
        }
        if (ofUser.isEmpty()) {
            throw new RefusedForSafety(transaction.words() + " has changed no rows"
                    + (request.tables().isEmpty() ? "" : " of these tables") + ": there is nothing to undo");
        }
    }

    @Override
    public void close() {
        try (objects;
                RowChains unused = chains;
                ExportOutput.Draft unpublished = draft) {
            if (script != null) {
                script.close();
            }
            if (pairs != null) {
                pairs.close();
            }
        } catch (IOException | UncheckedIOException e) {
            throw request.output().notWritten(e);
        }
    }
}
