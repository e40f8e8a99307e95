package io.tidemark.pipeline.rescue.undo;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.postgres.PostgresConnection;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * The visible rows in a few consecutive pages of a table. PostgreSQL never changes the values of a stored row: an update writes a new version. So within one
 * file, a row's place and its {@code xmin} stand for all its values, and no value has to be read.
 *
 * @param number counts the ranges from 0
 * @param digest of the places and {@code xmin} of all rows; 0 if they are listed
 * @param listed ascending, each as {@link #row} makes it; empty if there is only the digest
 */
@SuppressWarnings("ArrayRecordComponent") // A list of boxed numbers would cost more than the query.
record PageRange(int number, long rows, long digest, long[] listed) {
    static final int PAGES = 16;

    /** The bytes of a {@code tid} and an {@code xid} in their binary forms. */
    private static final int ROW_BYTES = 10;

    /**
     * {@code age} is the only quick way from an {@code xid} to a number. It counts from the server's next ID, and has one value for the special IDs
     * of old frozen rows. A column of the table would hide a name of ours that had no alias.
     */
    private static final String RANGES = """
        SELECT r.n, CASE get_bit('\\x%2$s'::bytea, r.n) WHEN 1 THEN (
            SELECT coalesce(encode(string_agg(tidsend(ctid) || xidsend(xmin), ''), 'hex'), '') %1$s) ELSE (
            SELECT count(*) || ' ' || coalesce(bit_xor(hashtidextended(ctid,
                coalesce((nullif(age(xmin), 2147483647) - (SELECT age('3'::xid)::int8)) & 4294967295, -1))), 0) %1$s) END
        FROM generate_series(0, %3$d) r (n)""";

    static PageRange empty(int number) {
        return new PageRange(number, 0, 0, new long[0]);
    }

    static int numberOf(long page) {
        return (int) (page / PAGES);
    }

    static long row(long page, int line, long xmin) {
        return ((page % PAGES) << Short.SIZE | line) << Integer.SIZE | xmin;
    }

    long pageOf(long row) {
        return (long) number * PAGES + (row >>> (Integer.SIZE + Short.SIZE));
    }

    static int lineOf(long row) {
        return (int) (row >>> Integer.SIZE) & 0xFFFF;
    }

    static long xminOf(long row) {
        return row & 0xFFFF_FFFFL;
    }

    /** Returns the condition for the rows of a range, whose number is an expression. */
    static String condition(String number) {
        String first = "format('(%s,0)', (" + number + ")::int8 * " + PAGES;
        return "t.ctid >= " + first + ")::tid AND t.ctid < " + first + " + " + PAGES + ")::tid";
    }

    /**
     * Reads each row of a table, and passes on the ranges in their order. Blocks.
     *
     * @param lists says by its number whether a range's rows are listed
     */
    static void each(PostgresConnection reader, UndoTable table, IntPredicate lists, Consumer<PageRange> action) {
        long pages = Long.parseLong(value(
                await(reader.query(
                                "SELECT pg_relation_size(" + table.oid() + ") / current_setting('block_size')::int8"))
                        .single(),
                0));
        int last = numberOf(pages);
        BitSet listed = new BitSet();
        IntStream.rangeClosed(0, last).filter(lists).forEach(listed::set);
        String query = String.format(
                Locale.ROOT,
                RANGES,
                "FROM ONLY " + table.name() + " t WHERE " + condition("r.n"),
                HexFormat.of().formatHex(Arrays.copyOf(listed.toByteArray(), last / Byte.SIZE + 1)),
                last);
        RowVersions.each(reader, query, row -> {
            int number = Integer.parseInt(value(row, 0));
            action.accept(listed.get(number) ? listing(number, value(row, 1)) : digested(number, value(row, 1)));
        });
    }

    private static PageRange digested(int number, String text) {
        int space = text.indexOf(' ');
        return new PageRange(
                number, Long.parseLong(text, 0, space, 10), Long.parseLong(text.substring(space + 1)), new long[0]);
    }

    private static PageRange listing(int number, String hex) {
        ByteBuffer in = ByteBuffer.wrap(HexFormat.of().parseHex(hex));
        long[] rows = new long[in.remaining() / ROW_BYTES];
        for (int i = 0; i < rows.length; i++) {
            rows[i] = row(Integer.toUnsignedLong(in.getInt()), in.getShort(), Integer.toUnsignedLong(in.getInt()));
        }
        Arrays.sort(rows);
        return new PageRange(number, rows.length, 0, rows);
    }
}
