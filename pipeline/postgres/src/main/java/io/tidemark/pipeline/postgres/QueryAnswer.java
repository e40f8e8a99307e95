package io.tidemark.pipeline.postgres;

import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.postgres.message.BackendMessage;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Interprets the messages that answer a query: columns, rows, the end. Unknown columns are kept like all others. */
final class QueryAnswer {
    /** Limit of a result that is collected. {@link PostgresConnection#rows} has no limit. */
    static final int MOST_ROWS = 100_000;

    static final long MOST_BYTES = 16 << 20;

    private final String attempted;
    private final ServerEncoding encoding;
    private final List<QueryResult.Row> collected = new ArrayList<>();
    private @Nullable List<String> columns;
    private long bytes;
    private String tag = "";

    /** @param attempted names the query and the server in messages */
    QueryAnswer(String attempted, ServerEncoding encoding) {
        this.encoding = encoding;
        this.attempted = attempted;
    }

    /** Returns the row if the message contains one. Takes the message. */
    Optional<QueryResult.Row> row(BackendMessage message) {
        return switch (message.kind()) {
            case COLUMNS -> {
                if (columns != null) {
                    throw new PostgresFailed(attempted + ": more than one result came");
                }
                columns = ((BackendMessage.RowDescription) message).columns();
                yield Optional.empty();
            }
            case ROW -> Optional.of(row((BackendMessage.DataRow) message));
            case COMMAND_COMPLETE -> {
                tag = ((BackendMessage.CommandComplete) message).tag();
                yield Optional.empty();
            }
            case EMPTY_QUERY, NOTICE, PARAMETER, NOTIFICATION, KEY_DATA -> Optional.empty();
            case AUTHENTICATION, NEGOTIATION, READY, COPY_OUT, COPY_DATA, COPY_DONE, ERROR -> {
                message.discard();
                throw outOfOrder(message);
            }
        };
    }

    private QueryResult.Row row(BackendMessage.DataRow row) {
        if (columns == null || columns.size() != row.values().size()) {
            throw outOfOrder(row);
        }
        return new QueryResult.Row(columns, row.values(), encoding);
    }

    private PostgresFailed outOfOrder(BackendMessage message) {
        return new PostgresFailed(attempted + ": the answer does not follow PostgreSQL's protocol: " + message.kind()
                + " in the answer to a query");
    }

    /** Keeps the message's row for {@link #result}. */
    void collect(BackendMessage message) {
        row(message).ifPresent(row -> {
            collected.add(row);
            bytes += row.sizeBytes();
            if (collected.size() > MOST_ROWS || bytes > MOST_BYTES) {
                throw new PostgresFailed(attempted + ": a result of more than " + MOST_ROWS + " rows or " + MOST_BYTES
                        + " bytes (" + collected.size() + " rows, " + bytes + " bytes came)");
            }
        });
    }

    QueryResult result() {
        return new QueryResult(columns == null ? List.of() : columns, collected, tag);
    }
}
