package io.tidemark.pipeline.rescue.undo;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the versions of rows into the script, so that the old and the new version of a row form a pair. The WAL says which belong
 * together. A row that was deleted and inserted again with the same key is a pair too. All new versions come first. Blocks.
 */
final class RowPairs implements AutoCloseable {
    /** Sets a new version without a known origin apart from an old one that had the same place. */
    private static final long WITHOUT_ORIGIN = 1L << 62;

    private final UndoScript script;
    private final LostObjects objects;
    private final NumberMap origins;
    private final boolean pairsByKey;
    private final @Nullable RowChains chains;

    /** The only columns that are set back, quoted for SQL; empty for whole rows. */
    private final Set<String> columns;

    /** For each new version: the number of its table, and a digest of each column. */
    private final NumberFile written;

    /** For each pair: the position after the table's number in {@link #written}. */
    private final NumberMap positions;

    private final List<Counts> tables = new ArrayList<>();
    private final Map<Long, Counts> byOid = new HashMap<>();
    private @Nullable MappedNumbers digests;

    /** The changes in one table. An updated row counts where it is afterwards. */
    private static final class Counts {
        final UndoTable table;
        final int number;

        /** The columns in the order of their names, which is the same in all partitions. */
        final List<Integer> byName;

        final Set<String> changed = new HashSet<>();
        long deleted;
        long updated;
        long inserted;

        /** The new versions that are neither known as inserted, nor paired so far. */
        long unexplained;

        Counts(UndoTable table, int number) {
            this.table = table;
            this.number = number;
            this.byName = IntStream.range(0, table.columns().size())
                    .boxed()
                    .sorted(Comparator.comparing(table.columns()::get))
                    .toList();
        }
    }

    /** @param directory for files that have no values of rows */
    RowPairs(
            UndoScript script,
            LostObjects objects,
            LoggedTransaction transaction,
            RowTrail trail,
            NumberMap origins,
            @Nullable RowChains chains,
            Set<String> columns,
            Path directory) {
        this.chains = chains;
        this.columns = columns;
        this.script = script;
        this.objects = objects;
        this.origins = origins;
        // If records are missing, a row whose key seems free may only have got another key.
        this.pairsByKey = transaction.isComplete();
        this.written = new NumberFile(directory.resolve("written"));
        this.positions = new NumberMap(directory.resolve("positions"), trail.versions());
    }

    private Counts of(UndoTable table) {
        return byOid.computeIfAbsent(table.oid(), any -> {
            tables.add(new Counts(table, tables.size() + 1));
            return tables.get(tables.size() - 1);
        });
    }

    /** @param identity the digest of the row's table and key */
    void addNew(UndoTable table, long place, UUID identity, String line) {
        Counts counts = of(table);
        long origin = origins.get(place);
        boolean isByKey = origin == RowTrail.INSERTED && pairsByKey;
        UUID pair = isByKey ? identity : new UUID(0, origin > 0 ? origin : place | WITHOUT_ORIGIN);
        noteShared(UndoScript.Side.NEW, place, pair);
        script.row(counts.number, UndoScript.Side.NEW, pair, null, line);
        counts.inserted++;
        counts.unexplained += origin == RowTrail.INSERTED ? 0 : 1;
        if (isByKey || origin > 0) {
            written.add(counts.number);
            positions.put(pair.getLeastSignificantBits(), written.size());
            List<String> fields = fields(line);
            counts.byName.forEach(column -> written.add(digest(pair, fields.get(column))));
        }
    }

    /** @param identity as for {@link #addNew} */
    void addOld(UndoTable table, long place, UUID identity, String line) {
        Counts counts = of(table);
        boolean isFollowed = positions.get(place) != NumberMap.NONE;
        UUID pair = isFollowed ? new UUID(0, place) : identity;
        noteShared(UndoScript.Side.OLD, place, pair);
        long position = positions.get(pair.getLeastSignificantBits());
        if (position == NumberMap.NONE) {
            script.row(counts.number, UndoScript.Side.OLD, pair, null, line);
            counts.deleted++;
            table.objectColumns()
                    .forEach(column -> objects.addReferences(fields(line).get(column)));
            return;
        }
        digests = digests == null ? written.mapped() : digests;
        Counts now = tables.get((int) digests.get(position - 1) - 1);
        script.row(counts.number, UndoScript.Side.OLD, pair, now.number == counts.number ? null : now.number, line);
        if (!columns.isEmpty() && now.number != counts.number) {
            throw new RefusedForSafety(
                    "rows have moved to another partition, so single columns of them cannot be set back",
                    "leave --column out");
        }
        now.inserted--;
        boolean isSetBack = columns.isEmpty();
        now.unexplained -= isFollowed ? 1 : 0;
        List<String> fields = fields(line);
        for (int column : counts.byName) {
            if (digests.get(position++) != digest(pair, fields.get(column))
                    && (columns.isEmpty() || columns.contains(table.columns().get(column)))) {
                isSetBack = true;
                now.changed.add(table.columns().get(column));
                if (table.objectColumns().contains(column)) {
                    objects.addReferences(fields.get(column));
                }
            }
        }
        now.updated += isSetBack ? 1 : 0;
    }

    private void noteShared(UndoScript.Side side, long place, UUID pair) {
        if (chains != null && chains.isShared(side, place)) {
            script.shared(pair);
        }
    }

    /** With the pair in it, the digests do not show which rows have equal values. */
    private long digest(UUID pair, String field) {
        return script.digest(pair.getLeastSignificantBits(), field).getLeastSignificantBits();
    }

    /** Splits the text of a row. PostgreSQL puts a value with a comma into quotes, and doubles the quotes in it. */
    private static List<String> fields(String line) {
        List<String> fields = new ArrayList<>();
        boolean isQuoted = false;
        int from = 1;
        for (int i = 1; i < line.length(); i++) {
            isQuoted ^= line.charAt(i) == '"';
            if ((line.charAt(i) == ',' && !isQuoted) || i == line.length() - 1) {
                fields.add(line.substring(from, i));
                from = i + 1;
            }
        }
        return fields;
    }

    /** Returns the tables in the order of their numbers in the script. */
    List<UndoTable> tables() {
        return tables.stream().map(counts -> counts.table).toList();
    }

    /** Returns the roots of the tables in which an inserted row may in truth be one of the deleted rows. */
    Set<Long> unpaired() {
        Set<Long> unexplained = new HashSet<>();
        Set<Long> deleted = new HashSet<>();
        for (Counts counts : tables) {
            if (counts.unexplained > 0) {
                unexplained.add(counts.table.tree().root());
            }
            if (counts.deleted > 0) {
                deleted.add(counts.table.tree().root());
            }
        }
        unexplained.retainAll(deleted);
        return unexplained;
    }

    List<Undo.Table> counted() {
        Set<Long> unpaired = unpaired();
        return tables.stream()
                .filter(counts -> counts.updated + (columns.isEmpty() ? counts.deleted + counts.inserted : 0) > 0)
                .sorted(Comparator.comparing(counts -> counts.table.oid()))
                .map(counts -> new Undo.Table(
                        ServerEncoding.shown(counts.table.name()),
                        columns.isEmpty() ? counts.deleted : 0,
                        counts.updated,
                        columns.isEmpty() ? counts.inserted : 0,
                        counts.table.columns().stream()
                                .filter(counts.changed::contains)
                                .map(ServerEncoding::shown)
                                .toList(),
                        unpaired.contains(counts.table.tree().root()) ? counts.deleted + counts.inserted : 0))
                .toList();
    }

    @Override
    public void close() {
        written.close();
    }
}
