package io.tidemark.pipeline.rescue.undo;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.postgres.SqlText;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.rescue.scratch.ScratchServer;
import io.tidemark.pipeline.rescue.scratch.TableKey;
import io.tidemark.pipeline.rescue.undo.UndoTable.Column;
import io.tidemark.pipeline.search.names.WantedName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The tables that an undo covers, as the later state has them.
 *
 * @param named those that the user has named, with their partitions, quoted for SQL; empty for all that the transaction has changed
 * @param covered without the user's names, it also has the catalogs, whose changes show DDL and large objects
 * @param changed all in which the transactions have changed rows, or whose row in {@code pg_class} they have changed, as TRUNCATE does
 */
record ChosenTables(String database, List<String> named, List<UndoTable> covered, List<UndoTable> changed) {

    /** Blocks. */
    static ChosenTables of(ScratchServer after, LoggedTransaction transaction, List<WantedName> names) {
        String database = database(after, transaction);
        List<String> named = names.stream()
                .flatMap(name -> after.storedTables(database, name).stream())
                .toList();
        return after.in(database, session -> {
            String changed = transaction.changedRelations();
            String covered = named.isEmpty()
                    ? transaction.isComplete() ? changed : "SELECT oid FROM pg_class"
                    : oidsOf(Stream.concat(
                            named.stream(),
                            transaction.period() == null
                                    ? Stream.of("pg_largeobject", "pg_largeobject_metadata")
                                    : Stream.empty()));
            return new ChosenTables(
                    database,
                    named,
                    UndoTable.read(session, covered).stream()
                            .map(table -> table.withKey(session))
                            .toList(),
                    UndoTable.read(session, changed));
        });
    }

    private static String oidsOf(Stream<String> names) {
        return names.map(SqlText::literal)
                .collect(Collectors.joining(", ", "SELECT unnest(ARRAY[", "]::regclass[])::oid"));
    }

    private static String database(ScratchServer server, LoggedTransaction transaction) {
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

    ChosenTables covering(List<UndoTable> tables) {
        return new ChosenTables(database, named, tables, changed);
    }

    /** Returns the user's tables that the transactions have changed too. */
    List<UndoTable> others() {
        Set<Long> oids = covered.stream().map(UndoTable::oid).collect(Collectors.toSet());
        return changed.stream()
                .filter(table -> table.isOfUser() && !oids.contains(table.oid()))
                .toList();
    }

    /**
     * Returns the covered tables as the earlier state has them, by their OIDs. One that was made or attached within a period is left out, so all its rows count
     * as new. Fails if DDL is in the way, and names all of it. Blocks.
     */
    Map<Long, UndoTable> earlier(
            ScratchServer before, Undo.Subject subject, UndoneColumns columns, Predicate<UndoTable> isHeap) {
        LoggedTransaction transaction = subject.transaction();
        KnownDdl ddl = subject.ddl();
        List<String> members = subject.request().tables().stream()
                .flatMap(name -> membersIfAny(before, name))
                .toList();
        return before.in(database, session -> {
            Map<Long, UndoTable> found = new HashMap<>();
            String others = covered.stream()
                    .filter(table -> named.isEmpty() || !table.isOfUser())
                    .map(table -> Long.toString(table.oid()))
                    .collect(Collectors.joining(",", " UNION SELECT unnest('{", "}'::oid[])"));
            UndoTable.read(session, oidsOf(members.stream()) + others)
                    .forEach(table -> found.put(table.oid(), table.withKey(session)));
            before.requireFilesOf(session, UndoTable.oids(List.copyOf(found.values())));
            List<String> obstacles = new ArrayList<>();
            Map<Long, UndoTable> earlier = new HashMap<>();
            for (UndoTable now : covered) {
                UndoTable was = found.remove(now.oid());
                if (was != null) {
                    obstacles.addAll(obstacles(was, now, transaction, columns, ddl));
                    earlier.put(now.oid(), was);
                } else if (transaction.period() == null) {
                    obstacles.add(now.name() + " was created, attached or renamed");
                }
            }
            found.values().stream()
                    .filter(isHeap)
                    .forEach(gone -> obstacles.add(gone.name() + " was dropped, detached or renamed"));
            if (!obstacles.isEmpty()) {
                throw ddl.refusal(ServerEncoding.shown(String.join("; ", obstacles)));
            }
            return earlier;
        });
    }

    private Stream<String> membersIfAny(ScratchServer before, WantedName name) {
        try {
            return before.storedTables(database, name).stream();
        } catch (UsageError notYetThere) {
            return Stream.empty();
        }
    }

    /** Single columns of one transaction can be set back beside its DDL, as long as they and the key have stayed the same. */
    private static List<String> obstacles(
            UndoTable was, UndoTable now, LoggedTransaction transaction, UndoneColumns columns, KnownDdl ddl) {
        List<String> found = new ArrayList<>();
        if (!was.name().equals(now.name())) {
            found.add(was.name() + " was renamed to " + now.name());
        }
        List<String> kept = now.sharedWith(was).columnNames();
        List<String> key = now.key().stream().map(TableKey::name).toList();
        boolean hasSameKey = key.equals(was.key().stream().map(TableKey::name).toList());
        boolean goesByKey = !columns.areWholeRows()
                && transaction.period() == null
                && !key.isEmpty()
                && hasSameKey
                && kept.containsAll(key);
        for (Column column : now.attributes()) {
            boolean wasStored = was.columns().stream().anyMatch(one -> one.number() == column.number());
            boolean isAltered = (column.isStored() || wasStored) && !kept.contains(column.name());
            if (isAltered && (!goesByKey || columns.names().contains(column.name()))) {
                found.add("transaction " + column.definedBy() + " has "
                        + (!wasStored ? "added" : column.isStored() ? "altered" : "dropped") + " column "
                        + (wasStored ? was.attributes().get(column.number() - 1) : column).name() + " of "
                        + now.name());
            }
        }
        boolean isNewFileKnown = ddl.truncates(now) || (goesByKey && ddl.rewrites(now));
        if (!was.file().equals(now.file()) && !isNewFileKnown) {
            found.add(now.name() + " was rewritten or truncated");
        }
        return found;
    }
}
