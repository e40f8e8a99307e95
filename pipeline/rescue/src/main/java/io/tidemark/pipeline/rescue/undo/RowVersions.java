package io.tidemark.pipeline.rescue.undo;

import static io.tidemark.pipeline.base.control.Await.awaitBatches;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import io.tidemark.pipeline.rescue.scratch.RowCondition;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The versions of rows by which one table differs between the two states, and the proof that they are all. Each server reads every row of the table. Each
 * difference must be the work of an undone transaction, or of one that stays. The WAL only says where differences are expected, and whose they are. Blocks.
 */
final class RowVersions {
    private static final int ROWS_AT_ONCE = 64;
    private static final int PLACES_AT_ONCE = 10_000;

    private final UndoTable table;
    private final Work work;
    private final StateComparison states;

    /** The places of the versions that the undone transactions have written, and of those that they have removed. */
    private final NumberFile newPlaces;

    private final NumberFile oldPlaces;

    // These have the digests of what tells a row from the others.
    private final NumberFile added;
    private final NumberFile removed;
    private final NumberFile allAfter;

    /** The digests of the added lines, minus those of the removed ones. */
    private long balance;

    /** How many rows of the later state have the ID of one of the transactions, and how many of these the earlier state lacks. */
    private long written;

    private long writtenAndNew;

    /**
     * What the tables of one undo share.
     *
     * @param chains null for one transaction, because the two states differ only by its commit
     * @param directory for files that have no values of rows
     */
    record Work(
            LoggedTransaction transaction,
            RowTrail trail,
            @Nullable RowChains chains,
            RowDigests digests,
            Consumer<Version> taker,
            Path directory) {}

    /**
     * A version that the undone transactions have written or removed.
     *
     * @param table as the server has it from which the version comes
     * @param identity the digest of the table and the row's key
     * @param matches whether it meets the user's condition; true without one
     */
    record Version(UndoTable table, UndoScript.Side side, long place, UUID identity, String line, boolean matches) {}

    /** @param table as it is in the later state */
    RowVersions(UndoTable table, Work work) {
        this.table = table;
        this.work = work;
        this.states = new StateComparison(file("ranges"));
        this.newPlaces = new NumberFile(file("new"));
        this.oldPlaces = new NumberFile(file("old"));
        this.added = new NumberFile(file("added"));
        this.removed = new NumberFile(file("removed"));
        this.allAfter = new NumberFile(file("all"));
    }

    private Path file(String what) {
        return work.directory().resolve(table.oid() + "." + what);
    }

    UndoTable table() {
        return table;
    }

    private IntPredicate expected() {
        return work.transaction().isComplete() ? work.trail().changedRanges(table.file()) : any -> true;
    }

    /** Reads the later state, and passes on the new versions. */
    void readAfter(PostgresConnection reader, RowCondition.@Nullable OfTable condition) {
        RowChains chains = work.chains();
        try (newPlaces;
                added;
                allAfter) {
            PageRange.each(reader, table, expected(), range -> {
                states.addLater(range);
                for (long row : range.listed()) {
                    long place = work.trail().place(table.file(), range.pageOf(row), PageRange.lineOf(row));
                    if (isWritten(place, PageRange.xminOf(row))) {
                        written++;
                        if (chains == null || chains.isUndone(place)) {
                            newPlaces.add(place);
                        }
                    }
                }
            });
            fetch(reader, table, UndoScript.Side.NEW, condition);
            if (table.key().isEmpty() && table.isOfUser()) {
                each(
                        reader,
                        "SELECT " + table.line() + " FROM ONLY " + table.name() + " t",
                        row -> allAfter.add(
                                work.digests().of(table.oid(), value(row, 0)).getLeastSignificantBits()));
            }
        } finally {
            states.close();
        }
    }

    private boolean isWritten(long place, long xmin) {
        RowChains chains = work.chains();
        return work.transaction().xids().containsKey(xmin) && (chains == null || chains.isWritten(place));
    }

    /**
     * Reads the earlier state, and passes on the old versions. Fails unless the transactions explain each difference.
     *
     * @param was null if the table was not there. If it has another file, the caller knows which statement has replaced that
     */
    void readBefore(PostgresConnection reader, @Nullable UndoTable was, RowCondition.@Nullable OfTable condition) {
        UnexplainedRows unexplained = new UnexplainedRows(work.transaction(), table, was == null);
        boolean hasSameFile = was != null && was.file().equals(table.file());
        try (oldPlaces;
                removed) {
            states.compare(
                    ranges -> {
                        if (was != null && hasSameFile) {
                            PageRange.each(reader, was, expected(), ranges);
                        }
                    },
                    differences(unexplained));
            if (was != null && !hasSameFile) {
                PageRange.each(reader, was, any -> true, range -> {
                    for (long row : range.listed()) {
                        oldPlaces.add(work.trail().place(was.file(), range.pageOf(row), PageRange.lineOf(row)));
                    }
                });
            }
            if (table.isOfUser()) {
                unexplained.requireNone(reader, hasSameFile ? was : null);
                requireTheRowsOfTheWal(hasSameFile ? oldPlaces.size() : -1, unexplained);
            }
            if (was != null) {
                fetch(reader, was, UndoScript.Side.OLD, condition);
            }
        }
    }

    private StateComparison.Differences differences(UnexplainedRows unexplained) {
        RowChains chains = work.chains();
        return new StateComparison.Differences() {
            @Override
            public void removed(long page, int line) {
                long place = work.trail().place(table.file(), page, line);
                if (chains == null || chains.wasUndone(place)) {
                    oldPlaces.add(place);
                } else if (!chains.isShared(UndoScript.Side.OLD, place)) {
                    unexplained.removed(RowTrail.ctid(place));
                }
            }

            @Override
            public void added(long page, int line, long xmin) {
                if (isWritten(work.trail().place(table.file(), page, line), xmin)) {
                    writtenAndNew++;
                } else {
                    unexplained.written(xmin);
                }
            }

            @Override
            public void digestDiffers(PageRange earlier, PageRange later) {
                unexplained.differs(earlier, later);
            }
        };
    }

    /**
     * A transaction that was not found may have removed a row that the found ones wrote, or have written one that they removed. Neither state shows that. And
     * an old row can have the same {@code xmin} as a new one, once the IDs have wrapped around.
     *
     * @param old how many old versions the file has lost; -1 if the table has another file now
     */
    private void requireTheRowsOfTheWal(long old, UnexplainedRows unexplained) {
        RowChains chains = work.chains();
        long file = work.trail().number(table.file());
        if (written != writtenAndNew
                || (chains != null
                        && (newPlaces.size() != chains.remaining(file) || (old >= 0 && old != chains.oldRows(file))))) {
            throw unexplained.notThoseOfTheWal();
        }
    }

    /** Reads the values of the new or the old versions. */
    private void fetch(
            PostgresConnection reader, UndoTable from, UndoScript.Side side, RowCondition.@Nullable OfTable condition) {
        // Each scratch server has written rows of its own into catalogs. Nobody has tried to remove those.
        String rest = from.withoutLargeObjects()
                + (from.isOfUser() || side == UndoScript.Side.NEW ? "" : " AND t.xmax <> '0'");
        String columns = "SELECT t.ctid, " + from.line() + (from.key().isEmpty() ? "" : ", " + from.identity());
        NumberFile wanted = side == UndoScript.Side.NEW ? newPlaces : oldPlaces;
        NumberFile digests = side == UndoScript.Side.NEW ? added : removed;
        var unused = wanted.read(places -> {
            while (places.hasNext()) {
                StringJoiner among = new StringJoiner("\",\"", "ctid = ANY ('{\"", "\"}'::tid[])");
                for (int i = 0; i < PLACES_AT_ONCE && places.hasNext(); i++) {
                    among.add(RowTrail.ctid(places.nextLong()));
                }
                Set<String> matching = new HashSet<>();
                if (condition != null) {
                    condition.eachMatch(reader, among.toString(), matching::add);
                }
                each(
                        reader,
                        columns + " FROM ONLY " + from.name() + " t WHERE t." + among + rest,
                        row -> take(from, side, row, digests, condition == null || matching.contains(value(row, 0))));
            }
            return wanted;
        });
        if (from.isOfUser() && digests.size() != wanted.size()) {
            throw new IllegalStateException(
                    "the scratch server has returned " + digests.size() + " of " + wanted.size() + " rows");
        }
    }

    private void take(UndoTable from, UndoScript.Side side, QueryResult.Row row, NumberFile digests, boolean matches) {
        UUID digest = work.digests().of(from.oid(), value(row, from.key().isEmpty() ? 1 : 2));
        digests.add(digest.getLeastSignificantBits());
        balance += side == UndoScript.Side.NEW ? digest.getLeastSignificantBits() : -digest.getLeastSignificantBits();
        String ctid = value(row, 0);
        int comma = ctid.indexOf(',');
        long place = work.trail()
                .place(
                        from.file(),
                        Long.parseLong(ctid, 1, comma, 10),
                        Integer.parseInt(ctid, comma + 1, ctid.length() - 1, 10));
        work.taker().accept(new Version(from, side, place, digest, value(row, 1), matches));
    }

    boolean hasChanged() {
        return table.describesFiles() ? balance != 0 : added.size() + removed.size() > 0;
    }

    /** Fails if the script could take another row for one of these. */
    void requireDistinct() {
        if (table.key().isEmpty()
                && (added.pairsWith(allAfter) != added.size()
                        || removed.pairsWith(removed) != removed.size()
                        || removed.pairsWith(allAfter) != added.pairsWith(removed))) {
            throw Undo.refused(
                    table.name() + " has no key, and " + work.transaction().words()
                            + " has changed rows that are equal to others, so a script could not tell them apart");
        }
    }

    static void each(PostgresConnection session, String query, Consumer<QueryResult.Row> action) {
        awaitBatches(session.rows(query), ROWS_AT_ONCE, () -> Duration.ofSeconds(1), rows -> rows.forEach(action));
    }
}
