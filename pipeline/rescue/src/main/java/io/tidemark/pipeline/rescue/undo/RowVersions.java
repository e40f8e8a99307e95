package io.tidemark.pipeline.rescue.undo;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitBatches;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import java.nio.file.Path;
import java.time.Duration;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The versions of rows in one table that a transaction has written and removed. Both scratch servers have replayed the same records
 * except for the commit, so each row lies at the same place in both, and has the same {@code xmin} and {@code xmax}. Only its
 * visibility differs. Nothing here depends on what {@code xmax} means, because it may stand for several transactions, or for a lock.
 * For a period, {@link RowChains} names the places instead.
 */
final class RowVersions {
    private static final int ROWS_AT_ONCE = 64;
    private static final int PLACES_AT_ONCE = 10_000;

    private final UndoTable table;
    private final String written;
    private final UndoScript script;
    private final RowTrail trail;
    private final Taker taker;
    private final @Nullable RowChains chains;

    /** The places of the older rows that somebody has locked or tried to remove, and that are still there after the commit. */
    private final NumberFile staying;

    // These have the digests of what tells a row from the others.
    private final NumberFile added;
    private final NumberFile removed;
    private final NumberFile allAfter;

    private long rowsAfter;

    /** Takes each version that the transaction has written or removed. */
    interface Taker {
        /** @param identity the digest of the table and the row's key */
        void take(UndoTable table, UndoScript.Side side, long place, UUID identity, String line);
    }

    /** @param directory for files that have no values of rows */
    RowVersions(
            UndoTable table,
            LoggedTransaction transaction,
            RowTrail trail,
            @Nullable RowChains chains,
            UndoScript script,
            Taker taker,
            Path directory) {
        this.trail = trail;
        this.taker = taker;
        this.chains = chains;
        this.table = table;
        this.written = "(t.xmin::text::int8 <@ " + transaction.xidRanges() + ")";
        this.script = script;
        this.staying = new NumberFile(directory.resolve(table.oid() + ".staying"));
        this.added = new NumberFile(directory.resolve(table.oid() + ".added"));
        this.removed = new NumberFile(directory.resolve(table.oid() + ".removed"));
        this.allAfter = new NumberFile(directory.resolve(table.oid() + ".all"));
    }

    UndoTable table() {
        return table;
    }

    /** Reads the server that has replayed the commit, and passes on the new versions. */
    void readAfter(PostgresConnection session) {
        try (staying;
                added;
                allAfter) {
            if (chains == null) {
                rowsAfter = count(session);
                each(
                        session,
                        "SELECT t.ctid" + table.inPages() + " AND t.xmax <> '0' AND NOT " + written,
                        row -> staying.add(place(row)));
            }
            each(session, versions() + " AND " + written, row -> {
                if (chains == null || chains.isUndone(place(row))) {
                    write(UndoScript.Side.NEW, row, added);
                }
            });
            if (table.key().isEmpty() && table.isOfUser()) {
                each(
                        session,
                        "SELECT " + table.line() + " FROM ONLY " + table.name() + " t",
                        row -> allAfter.add(
                                script.digest(table.oid(), value(row, 0)).getLeastSignificantBits()));
            }
        }
    }

    /** Reads the server that has stopped before the commit, and passes on the old versions. */
    void readBefore(PostgresConnection session) {
        if (chains != null) {
            readPlaces(session, chains);
            return;
        }
        try (removed) {
            var unused = staying.read(places -> {
                AtomicLong next = new AtomicLong(places.hasNext() ? places.nextLong() : -1);
                // Both servers give the rows in the order of their places. If not, the counts below do not fit.
                each(session, versions() + " AND t.xmax <> '0'", row -> {
                    if (place(row) == next.get()) {
                        next.set(places.hasNext() ? places.nextLong() : -1);
                    } else {
                        write(UndoScript.Side.OLD, row, removed);
                    }
                });
                return next;
            });
        }
        // An old row can have the same xmin as a new one, once the IDs have wrapped around.
        if (count(session) - removed.size() != rowsAfter - added.size()) {
            throw Undo.refused("the rows of " + table.name()
                    + " before and after the commit do not differ by this transaction alone");
        }
    }

    /** Both servers must have exactly the rows that the WAL has led to. */
    private void readPlaces(PostgresConnection session, RowChains period) {
        long file = trail.number(table.file());
        NumberFile wanted = period.oldPlaces(file);
        try (removed) {
            var unused = wanted.read(places -> {
                while (places.hasNext()) {
                    StringJoiner some = new StringJoiner("\",\"", "'{\"", "\"}'");
                    for (int i = 0; i < PLACES_AT_ONCE && places.hasNext(); i++) {
                        some.add(RowTrail.ctid(places.nextLong()));
                    }
                    each(
                            session,
                            columns() + " FROM ONLY " + table.name() + " t WHERE t.ctid = ANY (" + some + "::tid[])",
                            row -> write(UndoScript.Side.OLD, row, removed));
                }
                return wanted;
            });
        }
        if (removed.size() != wanted.size() || added.size() != period.remaining(file)) {
            throw Undo.refused(
                    "the rows of " + table.name()
                            + " before and after the period are not those that its WAL shows. A transaction may have begun before the period; begin that earlier");
        }
    }

    private String versions() {
        return columns() + table.inPages();
    }

    private String columns() {
        return "SELECT t.ctid, " + table.line() + (table.key().isEmpty() ? "" : ", " + table.identity());
    }

    private void write(UndoScript.Side side, QueryResult.Row row, NumberFile digests) {
        UUID digest = script.digest(table.oid(), value(row, table.key().isEmpty() ? 1 : 2));
        digests.add(digest.getLeastSignificantBits());
        taker.take(table, side, place(row), digest, value(row, 1));
    }

    boolean hasChanged() {
        return added.size() + removed.size() > 0;
    }

    /** Fails if the script could take another row for one of these. */
    void requireDistinct() {
        if (table.key().isEmpty()
                && (added.pairsWith(allAfter) != added.size()
                        || removed.pairsWith(removed) != removed.size()
                        || removed.pairsWith(allAfter) != added.pairsWith(removed))) {
            throw Undo.refused(
                    table.name()
                            + " has no key, and the transaction has changed rows that are equal to others, so a script could not tell them apart");
        }
    }

    private long count(PostgresConnection session) {
        return Long.parseLong(
                value(await(session.query("SELECT count(*)" + table.inPages())).single(), 0));
    }

    static void each(PostgresConnection session, String query, Consumer<QueryResult.Row> action) {
        awaitBatches(session.rows(query), ROWS_AT_ONCE, () -> Duration.ofSeconds(1), rows -> rows.forEach(action));
    }

    /** Returns the {@code ctid} in the first column as one number. */
    private long place(QueryResult.Row row) {
        String text = value(row, 0);
        int comma = text.indexOf(',');
        return trail.place(
                table.file(),
                Long.parseLong(text, 1, comma, 10),
                Integer.parseInt(text, comma + 1, text.length() - 1, 10));
    }
}
