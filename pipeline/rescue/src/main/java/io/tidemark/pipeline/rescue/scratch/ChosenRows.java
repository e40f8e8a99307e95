package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.search.names.WantedName;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PrimitiveIterator;
import java.util.StringJoiner;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;

/**
 * The rows that an export has: all, or those that match {@code --where}. The superuser may not run the condition, and the reader may not write to a
 * pipe. So the reader notes which rows match, counted in their physical order, and the others are left out of what COPY writes. Blocks.
 */
final class ChosenRows {
    static final ChosenRows ALL = new ChosenRows(Map.of());

    private static final int PLACES_AT_ONCE = 10_000;

    private final Map<String, Matches> tables;

    /** @param places each is the number of a page, followed by 16 bits for the row within it */
    private record Matches(RowCondition.OfTable condition, Ascending numbers, Ascending places) {}

    private ChosenRows(Map<String, Matches> tables) {
        this.tables = tables;
    }

    /**
     * Prepares the search, before {@link TableReader#read}.
     *
     * @param session its later scans begin at the first page
     * @param stored the tables that have rows of their own
     */
    static ChosenRows matching(
            RowCondition condition, PostgresConnection session, List<String> stored, List<WantedName> named) {
        awaitDone(session.query("SET synchronize_seqscans = off"));
        Map<String, Matches> tables = new LinkedHashMap<>();
        stored.forEach(table ->
                tables.put(table, new Matches(condition.on(session, table, named), new Ascending(), new Ascending())));
        return new ChosenRows(tables);
    }

    /** @param reader a session of {@link TableReader} */
    void find(PostgresConnection reader) {
        tables.values()
                .forEach(table -> table.condition().eachNumberedMatch(reader, (ctid, number) -> {
                    int comma = ctid.indexOf(',');
                    table.numbers().add(number);
                    table.places()
                            .add(Long.parseLong(ctid.substring(1, comma)) << Short.SIZE
                                    | Long.parseLong(ctid.substring(comma + 1, ctid.length() - 1)));
                }));
    }

    /** Returns how many rows of a table are chosen, of all that it has. */
    long count(String table, long all) {
        Matches matches = tables.get(table);
        return matches == null ? all : matches.numbers().count;
    }

    /** Returns a test to call once for each row that COPY writes of a table. */
    BooleanSupplier inOrder(String table) {
        Matches matches = tables.get(table);
        if (matches == null) {
            return () -> true;
        }
        PrimitiveIterator.OfLong numbers = matches.numbers().iterator();
        return new BooleanSupplier() {
            private long row;
            private long next;

            @Override
            public boolean getAsBoolean() {
                row++;
                if (next < row && numbers.hasNext()) {
                    next = numbers.nextLong();
                }
                return next == row;
            }
        };
    }

    /**
     * Computes a number over the chosen rows of a table, and returns it in parts.
     *
     * @param reader a session of {@link TableReader}
     * @param aggregate calls the table {@code t}
     */
    LongStream aggregate(PostgresConnection reader, String table, String aggregate) {
        String query = "SELECT " + aggregate + " FROM ONLY " + table + " t";
        if (!tables.containsKey(table)) {
            return LongStream.of(number(reader, query));
        }
        List<Long> parts = new ArrayList<>();
        awaitDone(reader.query("SET LOCAL enable_seqscan = off"));
        PrimitiveIterator.OfLong places =
                requireNonNull(tables.get(table)).places().iterator();
        while (places.hasNext()) {
            StringJoiner some = new StringJoiner(",", " WHERE t.ctid = ANY ('{", "}')");
            for (int i = 0; i < PLACES_AT_ONCE && places.hasNext(); i++) {
                long place = places.nextLong();
                some.add("\"(" + (place >>> Short.SIZE) + "," + (place & 0xFFFF) + ")\"");
            }
            parts.add(number(reader, query + some));
        }
        awaitDone(reader.query("SET LOCAL enable_seqscan = on"));
        return parts.stream().mapToLong(Long::longValue);
    }

    private static long number(PostgresConnection reader, String query) {
        return Long.parseLong(value(await(reader.query(query)).single(), 0));
    }

    /** Keeps ascending numbers as their differences, in pieces of seven bits. So a million of them take little more than a megabyte. */
    private static final class Ascending {
        private final ByteArrayOutputStream steps = new ByteArrayOutputStream();
        private long last;
        private long count;

        void add(long number) {
            if (number <= last) {
                throw new UsageError(
                        "--where has changed the order of the rows",
                        "write one condition, without ORDER BY or UNION: --where 'customer_id = 42'");
            }
            for (long rest = number - last; rest != 0; rest >>>= 7) {
                steps.write((int) (rest & 0x7F) | (rest > 0x7F ? 0x80 : 0));
            }
            last = number;
            count++;
        }

        PrimitiveIterator.OfLong iterator() {
            ByteBuffer in = ByteBuffer.wrap(steps.toByteArray());
            return new PrimitiveIterator.OfLong() {
                private long number;

                @Override
                public boolean hasNext() {
                    return in.hasRemaining();
                }

                @Override
                public long nextLong() {
                    byte piece = -1;
                    for (int shift = 0; piece < 0; shift += 7) {
                        piece = in.get();
                        number += (piece & 0x7FL) << shift;
                    }
                    return number;
                }
            };
        }
    }
}
