package io.tidemark.pipeline.check.server;

import static io.tidemark.pipeline.base.control.Await.await;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ServerState;
import io.tidemark.pipeline.postgres.ConnectionSettings;
import io.tidemark.pipeline.postgres.PostgresClient;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import io.tidemark.pipeline.postgres.SessionMode;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import java.time.Clock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Connects to the server that the configuration names, or to libpq's default. */
public final class ServerAccess {
    /** Members of pg_monitor may call this function. */
    private static final String WAITING = """
            SELECT count(*) AS files, count(*) FILTER (WHERE name ~ '^[0-9A-F]{24}[.]ready$') AS segments,
                   extract(epoch FROM min(modification)) AS oldest
              FROM pg_catalog.pg_ls_archive_statusdir() WHERE name LIKE '%.ready'""";

    private final PostgresClient client;
    private final Supplier<ConnectionSettings> settings;
    private final Scheduler files;
    private final Clock clock;

    /** @param settings read for each connection, so that a mistake in them becomes a finding; may read files */
    public ServerAccess(PostgresClient client, Supplier<ConnectionSettings> settings, Scheduler files, Clock clock) {
        this.client = client;
        this.settings = settings;
        this.files = files;
        this.clock = clock;
    }

    public Clock clock() {
        return clock;
    }

    /** Returns the state of the server. Uses a connection of its own. Fails as {@link PostgresClient#connect}. */
    public Mono<ServerState> state() {
        return Mono.usingWhen(
                connect(SessionMode.SQL),
                connection -> new StateReading(connection, clock).state(),
                PostgresConnection::close);
    }

    /**
     * Returns the WAL that waits in the server's pg_wal. Fails as {@link PostgresClient#connect}, and if the role may not look
     * there.
     */
    public Mono<WaitingWal> waiting(ServerState state) {
        long segment = state.number("wal_segment_size").orElse(WalSegmentSize.DEFAULT.bytes());
        return Mono.usingWhen(
                connect(SessionMode.SQL),
                connection -> connection.query(WAITING).map(result -> waiting(result.single(), segment)),
                PostgresConnection::close);
    }

    private static WaitingWal waiting(QueryResult.Row row, long segment) {
        return new WaitingWal(
                Long.parseLong(requireNonNull(row.text("files"))),
                Long.parseLong(requireNonNull(row.text("segments"))) * segment,
                row.epoch("oldest"));
    }

    /** Runs the steps of a probe on a connection of their own. */
    public void with(SessionMode mode, Consumer<PostgresConnection> steps) {
        with(connect(mode), steps);
    }

    /** Does the same with an SQL connection to another database. */
    void with(String database, Consumer<PostgresConnection> steps) {
        with(
                Mono.fromSupplier(settings)
                        .flatMap(known -> client.connect(known.withDatabase(database), SessionMode.SQL)),
                steps);
    }

    private static void with(Mono<PostgresConnection> connecting, Consumer<PostgresConnection> steps) {
        PostgresConnection connection = await(connecting);
        try {
            steps.accept(connection);
        } finally {
            Probe.cleanUp(connection.close());
        }
    }

    private Mono<PostgresConnection> connect(SessionMode mode) {
        return Mono.fromSupplier(settings).subscribeOn(files).flatMap(known -> client.connect(known, mode));
    }
}
