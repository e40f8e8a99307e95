package io.tidemark.pipeline.postgres;

import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a query. Values are text, as PostgreSQL prints them.
 *
 * @param tag with which the server has completed the last statement, such as {@code COPY 12}
 */
public record QueryResult(List<String> columns, List<Row> rows, String tag) {
    public QueryResult {
        columns = List.copyOf(columns);
        rows = List.copyOf(rows);
    }

    /** Returns how many rows the last statement has copied or changed. */
    public long affected() {
        return Long.parseLong(tag.substring(tag.lastIndexOf(' ') + 1));
    }

    /** Returns the only row. Fails if there are none or several. */
    public Row single() {
        if (rows.size() != 1) {
            throw new IllegalStateException("expected one row, got " + rows.size());
        }
        return rows.get(0);
    }

    /** A copy of one row. */
    public static final class Row {
        private final List<String> columns;
        private final List<byte @Nullable []> values;
        private final ServerEncoding encoding;

        Row(List<String> columns, List<byte @Nullable []> values, ServerEncoding encoding) {
            this.encoding = encoding;
            this.columns = columns;
            this.values = new ArrayList<>(values);
        }

        /** Returns a value as text; null for SQL's NULL. Columns count from 0. */
        public @Nullable String text(int column) {
            byte[] value = values.get(column);
            return value == null ? null : encoding.decode(value);
        }

        /** Returns a value as text; null for SQL's NULL. If several columns have this name, the first one counts. */
        public @Nullable String text(String column) {
            return text(index(column));
        }

        /**
         * Returns a time that {@code extract(epoch FROM …)} has printed, for example {@code 1764237600.123456}; null for SQL's
         * NULL.
         */
        public @Nullable Instant epoch(String column) {
            String text = text(column);
            if (text == null) {
                return null;
            }
            BigDecimal seconds = new BigDecimal(text);
            long whole = seconds.longValue();
            return Instant.ofEpochSecond(
                    whole,
                    seconds.subtract(BigDecimal.valueOf(whole))
                            .movePointRight(9)
                            .longValue());
        }

        /** Returns the value's bytes as they arrived, in a copy; null for SQL's NULL. */
        public byte @Nullable [] bytes(String column) {
            byte[] value = values.get(index(column));
            return value == null ? null : Arrays.copyOf(value, value.length);
        }

        long sizeBytes() {
            long size = 0;
            for (byte[] value : values) {
                size += value == null ? 0 : value.length;
            }
            return size;
        }

        public List<String> columns() {
            return columns;
        }

        private int index(String column) {
            int index = columns.indexOf(column);
            if (index < 0) {
                throw new IllegalArgumentException("no column " + column + " among " + columns);
            }
            return index;
        }
    }
}
