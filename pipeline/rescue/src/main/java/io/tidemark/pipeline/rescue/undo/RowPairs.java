package io.tidemark.pipeline.rescue.undo;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.rescue.undo.RowVersions.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Brings the old and the new version of each row together, and passes on the rows that the user has chosen. The WAL says which belong together. A row that
 * was deleted and inserted again with the same key is a pair too. All new versions come first, and wait until the old ones are known. Blocks.
 */
final class RowPairs implements AutoCloseable {
    /** Sets a new version without a known origin apart from an old one that had the same place. */
    private static final long WITHOUT_ORIGIN = 1L << 62;

    // These bits say whether a new version meets --where, has an old version, and goes into the script.
    private static final long MATCHES = 1;
    private static final long PAIRED = 2;
    private static final long CHOSEN = 4;

    private final RowDigests digests;
    private final NumberMap origins;
    private final boolean pairsByKey;
    private final UndoneColumns columns;
    private final TextSpill newLines;

    /** For each new version that may have an old one: the number of its table, its bits, and a digest of each column. */
    private final NumberFile written;

    /** For each pair: the position of its bits in {@link #written}. */
    private final NumberMap positions;

    private final List<Counts> tables = new ArrayList<>();
    private final Map<Long, Counts> byOid = new HashMap<>();
    private @Nullable MappedNumbers known;

    /**
     * One version of a chosen row.
     *
     * @param table has the columns of the line
     * @param number of the table, from 1
     * @param pair the same for the old and the new version of a row
     * @param partner for an old version, the number of the other partition that has the new one
     * @param changed for an old version, the chosen columns in which the new one differs; null if there is no new one
     */
    record Chosen(
            UndoTable table,
            int number,
            UndoScript.Side side,
            long place,
            UUID pair,
            @Nullable Integer partner,
            @Nullable List<String> changed,
            String line) {}

    /** The changes in one table. An updated row counts where it is afterwards. */
    private static final class Counts {
        final int number;
        final List<String> newColumns;

        /** The positions in {@link #newColumns}, sorted by name. Partitions may have their columns in different orders. */
        final List<Integer> byName;

        final Set<String> changed = new HashSet<>();

        /** The columns that are set back. */
        Set<String> chosen = Set.of();

        /** The other columns in which matching rows differ. */
        final Set<String> notSetBack = new HashSet<>();

        /** Has only the columns that both states have. */
        UndoTable table;

        List<String> columns;
        List<String> oldColumns;

        /** Where an old line has each of the {@link #columns}. */
        final Map<String, Integer> oldPositions = new HashMap<>();

        boolean isRewritten;
        long deleted;
        long updated;
        long inserted;
        long unchosen;

        /** The versions without a partner, chosen or not: old ones, and new ones that the WAL does not show as inserted. */
        long oldAlone;

        long unexplained;

        Counts(UndoTable table, int number) {
            this.table = table;
            this.number = number;
            this.newColumns = table.columnNames();
            this.columns = newColumns;
            this.oldColumns = newColumns;
            this.byName = newColumns.stream().sorted().map(newColumns::indexOf).toList();
        }
    }

    /** @param newLines given */
    RowPairs(RowVersions.Work work, NumberMap origins, UndoneColumns columns, TextSpill newLines) {
        this.digests = work.digests();
        this.origins = origins;
        this.columns = columns;
        this.newLines = newLines;
        // If records are missing, a row whose key seems free may only have got another key.
        this.pairsByKey = work.transaction().isComplete();
        this.written = new NumberFile(work.directory().resolve("written"));
        this.positions = new NumberMap(
                work.directory().resolve("positions"), work.trail().versions());
    }

    private Counts of(UndoTable table) {
        return byOid.computeIfAbsent(table.oid(), any -> {
            tables.add(new Counts(table, tables.size() + 1));
            return tables.get(tables.size() - 1);
        });
    }

    void addNew(Version version) {
        Counts counts = of(version.table());
        long origin = origins.get(version.place());
        boolean isByKey = origin == RowTrail.INSERTED && pairsByKey;
        UUID pair = isByKey ? version.identity() : new UUID(0, origin > 0 ? origin : version.place() | WITHOUT_ORIGIN);
        long bits = version.matches() ? MATCHES : 0;
        long position = NumberMap.NONE;
        counts.unexplained += origin == RowTrail.INSERTED ? 0 : 1;
        if (isByKey || origin > 0) {
            written.add(counts.number);
            position = written.size();
            positions.put(pair.getLeastSignificantBits(), position);
            written.add(bits);
            List<String> fields = RowText.fields(version.line());
            counts.byName.forEach(column -> written.add(digest(pair, fields.get(column))));
        }
        newLines.add(
                version.line(),
                counts.number,
                version.place(),
                pair.getMostSignificantBits(),
                pair.getLeastSignificantBits(),
                position,
                bits);
    }

    /** Says how a table was in the earlier state. It comes before the table's old versions. */
    void addEarlier(UndoTable now, UndoTable was, KnownDdl ddl) {
        Counts counts = of(now);
        counts.table = now.sharedWith(was);
        counts.columns = counts.table.columnNames();
        counts.oldColumns = was.columnNames();
        counts.columns.forEach(name -> counts.oldPositions.put(name, counts.oldColumns.indexOf(name)));
        counts.chosen = new LinkedHashSet<>(columns.of(counts.table));
        counts.isRewritten = !was.file().equals(now.file()) && !ddl.truncates(now);
    }

    void addOld(Version version, Consumer<Chosen> taker) {
        Counts counts = of(version.table());
        boolean isFollowed = positions.get(version.place()) != NumberMap.NONE;
        UUID pair = isFollowed ? new UUID(0, version.place()) : version.identity();
        long position = positions.get(pair.getLeastSignificantBits());
        if (position == NumberMap.NONE) {
            counts.oldAlone++;
            if (version.matches() && columns.areWholeRows()) {
                counts.deleted++;
                taker.accept(old(counts, version, pair, null, null));
            } else {
                counts.unchosen++;
            }
            return;
        }
        Counts now = tables.get((int) known().get(position - 1) - 1);
        now.unexplained -= isFollowed ? 1 : 0;
        long bits = known().get(position) | PAIRED;
        boolean matches = version.matches() || (bits & MATCHES) != 0;
        if (matches && !columns.areWholeRows() && now.number != counts.number) {
            throw new RefusedForSafety(
                    "rows have moved to another partition, so single columns of them cannot be set back",
                    "leave --column out");
        }
        List<String> changed = matches ? changed(counts, now, version.line(), pair, position + 1) : List.of();
        if (matches && (columns.areWholeRows() || !changed.isEmpty())) {
            bits |= CHOSEN;
            now.updated++;
            now.changed.addAll(changed);
            taker.accept(old(counts, version, pair, now.number == counts.number ? null : now.number, changed));
        }
        now.unchosen += matches ? 0 : 1;
        known().set(position, bits);
    }

    private List<String> changed(Counts from, Counts to, String oldLine, UUID pair, long digestsAt) {
        List<String> fields = RowText.fields(oldLine);
        List<String> changed = new ArrayList<>();
        for (int i = 0; i < to.byName.size(); i++) {
            String name = to.newColumns.get(to.byName.get(i));
            int old = from.oldPositions.getOrDefault(name, -1);
            if (old >= 0 && known().get(digestsAt + i) != digest(pair, fields.get(old))) {
                (from.chosen.contains(name) ? changed : to.notSetBack).add(name);
            }
        }
        return changed;
    }

    private static Chosen old(
            Counts counts, Version version, UUID pair, @Nullable Integer partner, @Nullable List<String> changed) {
        return new Chosen(
                counts.table,
                counts.number,
                UndoScript.Side.OLD,
                version.place(),
                pair,
                partner,
                changed,
                narrowed(version.line(), counts.oldColumns, counts));
    }

    private static String narrowed(String line, List<String> columns, Counts counts) {
        return columns.size() == counts.columns.size() ? line : RowText.only(line, columns, counts.columns);
    }

    /** Passes on the chosen new versions, after all old ones. */
    void finish(Consumer<Chosen> taker) {
        newLines.each((line, numbers) -> {
            Counts counts = tables.get((int) numbers[0] - 1);
            long bits = numbers[4] == NumberMap.NONE ? numbers[5] : known().get(numbers[4]);
            if ((bits & PAIRED) == 0) {
                // The WAL has all rows of a rewritten table as inserted, also one that has only got another key.
                counts.unexplained += counts.isRewritten ? 1 : 0;
                bits |= (bits & MATCHES) != 0 && columns.areWholeRows() ? CHOSEN : 0;
                counts.inserted += (bits & CHOSEN) == 0 ? 0 : 1;
                counts.unchosen += (bits & CHOSEN) == 0 ? 1 : 0;
            }
            if ((bits & CHOSEN) != 0) {
                taker.accept(new Chosen(
                        counts.table,
                        counts.number,
                        UndoScript.Side.NEW,
                        numbers[1],
                        new UUID(numbers[2], numbers[3]),
                        null,
                        null,
                        narrowed(line, counts.newColumns, counts)));
            }
        });
    }

    private MappedNumbers known() {
        known = known == null ? written.mapped() : known;
        return known;
    }

    /** With the pair in it, the digests do not show which rows have equal values. */
    private long digest(UUID pair, String field) {
        return digests.of(pair.getLeastSignificantBits(), field).getLeastSignificantBits();
    }

    /** Returns the columns that a script for single columns sets back. Of all unaltered ones it takes only those that differ, so that later work on the others is no conflict. */
    List<String> setBack(UndoTable table) {
        Counts counts = of(table);
        return counts.chosen.stream()
                .filter(name -> columns.scope() != UndoneColumns.Scope.UNALTERED || counts.changed.contains(name))
                .toList();
    }

    /** Returns the changed columns that the user has not chosen, by the root of their table. */
    Map<Long, Set<String>> otherColumns() {
        Map<Long, Set<String>> found = new HashMap<>();
        tables.stream()
                .filter(counts -> !counts.notSetBack.isEmpty())
                .forEach(counts -> found.computeIfAbsent(counts.table.tree().root(), any -> new HashSet<>())
                        .addAll(counts.notSetBack));
        return found;
    }

    /** Returns the tables with changed rows that the user has not chosen. */
    List<UndoTable> withOtherRows() {
        return tables.stream()
                .filter(counts -> counts.unchosen > 0)
                .map(counts -> counts.table)
                .toList();
    }

    /** Returns the roots of the tables in which an inserted row may in truth be one of the deleted rows. */
    Set<Long> unpaired() {
        Set<Long> unexplained = new HashSet<>();
        Set<Long> deleted = new HashSet<>();
        for (Counts counts : tables) {
            if (counts.unexplained > 0) {
                unexplained.add(counts.table.tree().root());
            }
            if (counts.oldAlone > 0) {
                deleted.add(counts.table.tree().root());
            }
        }
        unexplained.retainAll(deleted);
        return unexplained;
    }

    List<Undo.Table> counted() {
        Set<Long> unpaired = unpaired();
        return tables.stream()
                .filter(counts -> counts.updated + counts.deleted + counts.inserted > 0)
                .sorted(Comparator.comparing(counts -> counts.table.oid()))
                .map(counts -> new Undo.Table(
                        counts.table.shown(),
                        counts.deleted,
                        counts.updated,
                        counts.inserted,
                        counts.columns.stream()
                                .filter(counts.changed::contains)
                                .map(ServerEncoding::shown)
                                .toList(),
                        unpaired.contains(counts.table.tree().root()) ? counts.deleted + counts.inserted : 0))
                .toList();
    }

    @Override
    public void close() {
        try (newLines) {
            written.close();
        }
    }
}
