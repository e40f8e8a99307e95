package io.tidemark.pipeline.rescue.undo;

import io.tidemark.pipeline.postgres.wal.RowChange;
import io.tidemark.pipeline.search.names.Ddl;
import io.tidemark.pipeline.search.names.Ddl.Action;
import io.tidemark.pipeline.search.names.TableNames;
import io.tidemark.pipeline.search.names.WantedName;
import io.tidemark.pipeline.search.rows.TableRows;
import io.tidemark.pipeline.search.rows.TransactionDdl;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A transaction with DDL, sorted by the ways in which its work comes back. Pure. The tables have no database in their names.
 *
 * @param database null if its name is not known
 * @param altered the tables whose old state has to be loaded beside today's
 * @param dropped those that can come back under their own names
 * @param withRows those whose rows an undo sets back
 * @param alteredWithRows altered tables whose rows the transaction has changed too
 * @param rest what none of these ways reverses, each as a sentence without its subject
 */
public record Migration(
        long xid,
        @Nullable String database,
        List<WantedName> altered,
        List<WantedName> dropped,
        List<WantedName> withRows,
        List<WantedName> alteredWithRows,
        List<String> rest) {

    /** @param rows those that the transaction has changed */
    public static Migration of(long xid, TransactionDdl ddl, List<TableRows> rows) {
        List<Ddl> tables = ddl.relations().stream().filter(Ddl::isOfTable).toList();
        Set<String> taken = with(tables, Action.CREATED, Action.RENAMED)
                .map(one -> one.relation().toString())
                .collect(Collectors.toSet());
        List<Ddl> own = ddl.own().stream().filter(Ddl::isOfTable).toList();
        Set<TableNames.Id> reshaped = ids(tables, Action.COLUMNS_DROPPED, Action.COLUMNS_CHANGED, Action.REWRITTEN);
        Set<TableNames.Id> elsewhere = ids(tables, Action.DROPPED, Action.CREATED, Action.RENAMED);
        List<TableRows> kept = rows.stream()
                .filter(one -> !elsewhere.contains(one.table().id()))
                .toList();
        return new Migration(
                xid,
                Stream.concat(
                                ddl.relations().stream().map(Ddl::relation),
                                rows.stream().map(TableRows::table))
                        .map(TableNames.Table::database)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null),
                names(Stream.concat(
                                with(own, Action.COLUMNS_DROPPED, Action.COLUMNS_CHANGED, Action.RENAMED),
                                with(own, Action.DROPPED)
                                        .filter(one ->
                                                taken.contains(one.earlier().toString())))
                        .map(Ddl::earlier)),
                names(with(own, Action.DROPPED).map(Ddl::earlier).filter(table -> !taken.contains(table.toString()))),
                names(Stream.concat(
                                kept.stream().map(TableRows::table),
                                with(tables, Action.TRUNCATED).map(Ddl::relation))
                        .filter(table -> !reshaped.contains(table.id()) && !elsewhere.contains(table.id()))),
                names(kept.stream()
                        .filter(one -> reshaped.contains(one.table().id()) && one.updated() > 0)
                        .map(TableRows::table)),
                rest(ddl, rows, reshaped, ids(tables, Action.RENAMED)));
    }

    private static List<String> rest(
            TransactionDdl ddl, List<TableRows> rows, Set<TableNames.Id> reshaped, Set<TableNames.Id> renamed) {
        List<String> rest = new ArrayList<>();
        boolean losesTableOrColumn =
                with(ddl.own(), Action.DROPPED, Action.COLUMNS_DROPPED).anyMatch(Ddl::isOfTable);
        for (Ddl one : ddl.own()) {
            boolean stays = switch (one.action()) {
                case CREATED, RENAMED -> true;
                case TRUNCATED -> reshaped.contains(one.relation().id());
                case DROPPED, COLUMNS_DROPPED, COLUMNS_CHANGED, REWRITTEN ->
                    !one.isOfTable() || one.earlier().name() == null;
            };
            if (stays) {
                rest.add(one
                        + (one.action() == Action.DROPPED && losesTableOrColumn
                                ? ", unless that went with a column or a table"
                                : ""));
            }
        }
        for (TableRows one : rows) {
            boolean isLost = renamed.contains(one.table().id()) || one.table().name() == null;
            if (isLost || (reshaped.contains(one.table().id()) && one.inserted() + one.deleted() > 0)) {
                rest.add("changed rows of " + one.table() + ": "
                        + TableRows.counts(kind -> isLost || kind != RowChange.Kind.UPDATED ? one.of(kind) : 0));
            }
        }
        if (!ddl.otherObjects().isEmpty()) {
            rest.add("changed " + String.join(", ", ddl.otherObjects())
                    + (losesTableOrColumn ? ", unless these went with a column or a table" : ""));
        }
        return List.copyOf(rest);
    }

    private static Stream<Ddl> with(List<Ddl> all, Action... actions) {
        return all.stream().filter(one -> List.of(actions).contains(one.action()));
    }

    private static Set<TableNames.Id> ids(List<Ddl> all, Action... actions) {
        return with(all, actions).map(one -> one.relation().id()).collect(Collectors.toSet());
    }

    private static List<WantedName> names(Stream<TableNames.Table> tables) {
        return tables.filter(table -> table.schema() != null && table.name() != null)
                .map(table -> new WantedName(WantedName.What.RELATION, null, table.schema(), table.name()))
                .distinct()
                .toList();
    }

    /** Returns whether it is certain without a recovery that no script can reverse the chosen rows. */
    public static boolean prevents(TransactionDdl ddl, Undo.Request request) {
        if (request.tables().isEmpty()) {
            return !ddl.otherObjects().isEmpty()
                    || ddl.relations().stream().anyMatch(one -> one.action() != Action.TRUNCATED);
        }
        return ddl.relations().stream()
                .filter(one -> request.tables().stream()
                        .anyMatch(name -> one.relation().has(name)))
                .anyMatch(one -> switch (one.action()) {
                    case DROPPED, RENAMED, CREATED -> true;
                    case COLUMNS_DROPPED, REWRITTEN -> request.columns().areWholeRows();
                    case TRUNCATED, COLUMNS_CHANGED -> false;
                });
    }
}
