package io.tidemark.pipeline.postgres;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.postgres.message.BackendMessage;
import io.tidemark.pipeline.postgres.message.FrontendMessage;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.postgres.wire.Security;
import io.tidemark.pipeline.postgres.wire.Wire;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * One session with a server. The caller that connected closes it. Only one exchange runs at a time: starting a second one is a
 * mistake of the caller and fails with IllegalStateException. Cancelling an exchange before its end cancels the command on the
 * server and closes the connection.
 *
 * <p>Signals come on the connection's event loop. Slow work must go elsewhere ({@code publishOn} with a small prefetch).
 * Failures are {@link PostgresFailed}. If the server refused the command, the failure has its SQLSTATE and the session can be
 * used further. After any other failure (silence, lost connection, invalid protocol) it is closed.
 */
public final class PostgresConnection {
    private static final Patience OF_QUERIES = new Patience(Duration.ofMinutes(1), Duration.ofMinutes(1));
    /** A spread checkpoint comes first, and the server is silent meanwhile. */
    private static final Patience OF_BASE_BACKUPS = new Patience(Duration.ofHours(1), Duration.ofMinutes(5));

    private final Wire wire;
    private final ServerFacts server;
    private final @Nullable Patience patience;

    PostgresConnection(Wire wire, ServerFacts server, @Nullable Patience patience) {
        this.wire = wire;
        this.server = server;
        this.patience = patience;
    }

    /** Returns the encoding of queries and results: UTF8, or the database's own after {@link ConnectionSettings#withoutConversion}. */
    public ServerEncoding encoding() {
        return ServerEncoding.ofSession(server.parameters());
    }

    public ServerFacts server() {
        return server;
    }

    /**
     * Returns the same connection with other time limits for a silent server. The default is one minute, and more for base
     * backups.
     */
    public PostgresConnection within(Patience other) {
        return new PostgresConnection(wire, server, other);
    }

    /** Runs one statement and returns the whole result. Fails if that has more than 100 000 rows or 16 MiB. */
    public Mono<QueryResult> query(String sql) {
        return result("query \"" + shortened(sql) + "\"", sql);
    }

    /**
     * Runs one statement and returns its rows in order. Each subscription runs it again. Rows are read from the connection only
     * when asked for; until then the server waits.
     */
    public Flux<QueryResult.Row> rows(String sql) {
        String attempted = "query \"" + shortened(sql) + "\"";
        return Flux.defer(() -> {
            QueryAnswer answer = new QueryAnswer(attempted + " on " + server.where(), encoding());
            return exchange(attempted, sql, OF_QUERIES)
                    .handle((message, sink) -> answer.row(message).ifPresent(sink::next));
        });
    }

    /** Returns the value of a setting, in both session modes. */
    public Mono<String> show(String parameter) {
        if (!parameter.matches("[A-Za-z_][A-Za-z0-9_.]*")) {
            return Mono.error(new IllegalArgumentException("not a parameter name: " + parameter));
        }
        return result("SHOW " + parameter, "SHOW " + parameter)
                .map(reading("SHOW " + parameter, result -> present(result.single(), 0)));
    }

    /** Returns which system this is, and how far its WAL is. */
    public Mono<SystemIdentification> identifySystem() {
        return result("IDENTIFY_SYSTEM", "IDENTIFY_SYSTEM").map(reading("IDENTIFY_SYSTEM", result -> {
            QueryResult.Row row = result.single();
            return new SystemIdentification(
                    Long.parseUnsignedLong(present(row, "systemid")),
                    TimelineId.of(Long.parseLong(present(row, "timeline"))),
                    Lsn.parse(present(row, "xlogpos")),
                    row.text("dbname"));
        }));
    }

    /** Returns a timeline's history file. Timeline 1 has none; asking for it fails with SQLSTATE 58P01. */
    public Mono<TimelineHistoryFile> timelineHistory(TimelineId timeline) {
        String command = "TIMELINE_HISTORY " + timeline.number();
        return result(command, command).map(reading(command, result -> {
            QueryResult.Row row = result.single();
            byte[] content = row.bytes("content");
            return new TimelineHistoryFile(present(row, "filename"), content == null ? new byte[0] : content);
        }));
    }

    /** Returns a physical replication slot; empty if there is none of this name. */
    public Mono<Optional<ReplicationSlot>> readReplicationSlot(String name) {
        return slotCommand("READ_REPLICATION_SLOT", name, "")
                .map(reading("READ_REPLICATION_SLOT", result -> slot(name, result.single())));
    }

    /** Creates a physical slot that keeps the WAL from the last checkpoint on. */
    public Mono<Void> createReplicationSlot(String name) {
        return slotCommand("CREATE_REPLICATION_SLOT", name, " PHYSICAL (RESERVE_WAL)")
                .then();
    }

    public Mono<Void> dropReplicationSlot(String name) {
        return slotCommand("DROP_REPLICATION_SLOT", name, "").then();
    }

    private Mono<QueryResult> slotCommand(String verb, String name, String rest) {
        return Mono.defer(() -> result(verb + " " + name, verb + " " + quotedSlot(name) + rest));
    }

    /** Without quotes, a name could not begin with a digit, or be a keyword. */
    private static String quotedSlot(String name) {
        if (!name.matches(ReplicationSlot.NAME)) {
            throw new IllegalArgumentException("not a replication slot name: " + name);
        }
        return '"' + name + '"';
    }

    /** Returns the stream of a timeline's WAL from a position on. */
    public WalStream stream(String slot, TimelineId timeline, Lsn start) {
        return new WalStream(
                wire,
                "START_REPLICATION SLOT " + quotedSlot(slot) + " PHYSICAL " + start + " TIMELINE " + timeline.number(),
                start);
    }

    /** Whether others on the network can read what the server sends. */
    public boolean isReadableOnTheWay() {
        return wire.security().protection() == Security.Protection.PLAIN;
    }

    private static Optional<ReplicationSlot> slot(String name, QueryResult.Row row) {
        String type = row.text("slot_type");
        String restart = row.text("restart_lsn");
        String timeline = row.text("restart_tli");
        return type == null
                ? Optional.empty()
                : Optional.of(new ReplicationSlot(
                        name,
                        type,
                        restart == null ? null : Lsn.parse(restart),
                        timeline == null ? null : TimelineId.of(Long.parseLong(timeline))));
    }

    /**
     * Takes a base backup, in the order that {@link BaseBackupMessage} describes. Each subscription starts a new one. The bytes
     * of Data are given to the subscriber; an operator with a queue needs {@code doOnDiscard(BaseBackupMessage.Data.class, …)}
     * after it. Data are read only when asked for, at most 64 KiB ahead, so a slow subscriber slows the server down. Completes
     * after Ended, and only if everything came in order. Cancelling ends the backup on the server and closes the connection.
     */
    public Flux<BaseBackupMessage> baseBackup(BaseBackupCommand command) {
        return Flux.defer(() -> {
            BaseBackupAnswer answer = new BaseBackupAnswer(server.where());
            return exchange("BASE_BACKUP", command.text(), OF_BASE_BACKUPS)
                    .<BaseBackupMessage>handle(
                            (message, sink) -> answer.next(message).ifPresent(sink::next))
                    .concatWith(Mono.fromRunnable(answer::requireEnd));
        });
    }

    /** Ends the session. Completes when the socket is closed; may be called more than once. */
    public Mono<Void> close() {
        return wire.close();
    }

    private Flux<BackendMessage> exchange(String attempted, String sql, Patience byDefault) {
        Patience given = patience == null ? byDefault : patience;
        ServerEncoding encoding = encoding();
        if (!encoding.canEncode(sql)) {
            return Flux.error(new PostgresFailed(
                    attempted + " has a character that cannot be written in the encoding " + encoding.name()));
        }
        return wire.exchange(attempted, new FrontendMessage.Query(sql, encoding), given.first(), given.between());
    }

    private Mono<QueryResult> result(String attempted, String sql) {
        return Mono.defer(() -> {
            QueryAnswer answer = new QueryAnswer(attempted + " on " + server.where(), encoding());
            return exchange(attempted, sql, OF_QUERIES)
                    .<BackendMessage>handle((message, sink) -> answer.collect(message))
                    .then(Mono.fromCallable(answer::result));
        });
    }

    /** Wraps a reader so that an unreadable answer becomes a {@link PostgresFailed}. */
    private <T> Function<QueryResult, T> reading(String command, Function<QueryResult, T> reader) {
        return result -> {
            try {
                return reader.apply(result);
            } catch (IllegalArgumentException | IllegalStateException e) {
                throw new PostgresFailed(
                        "the answer of " + server.where() + " to " + command + " cannot be read: " + e.getMessage(), e);
            }
        };
    }

    private static String present(QueryResult.Row row, String column) {
        return present(row, row.columns().indexOf(column));
    }

    private static String present(QueryResult.Row row, int column) {
        String text = column < 0 ? null : row.text(column);
        if (text == null) {
            throw new IllegalArgumentException("a value is missing among " + row.columns());
        }
        return text;
    }

    private static String shortened(String sql) {
        String line = ServerEncoding.shown(sql).replaceAll("\\s+", " ").strip();
        return line.length() <= 80 ? line : line.substring(0, 80) + "…";
    }
}
