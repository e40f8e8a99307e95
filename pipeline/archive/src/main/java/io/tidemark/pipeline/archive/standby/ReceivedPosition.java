package io.tidemark.pipeline.archive.standby;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.postgres.ConnectionSettings;
import io.tidemark.pipeline.postgres.PostgresClient;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.RunningServer;
import io.tidemark.pipeline.postgres.SessionMode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Asks the standby itself how much WAL it has. It has pg_tde's keys in memory, so it knows that while the KMS is away. */
public final class ReceivedPosition {
    private static final Duration LIMIT = Duration.ofSeconds(5);
    private static final String QUERY =
            "SELECT greatest(pg_catalog.pg_last_wal_receive_lsn(), pg_catalog.pg_last_wal_replay_lsn())";

    private ReceivedPosition() {}

    /**
     * Emits the position; empty if the server cannot be asked.
     *
     * @param role the cluster's connection. It may lead to another node, so the address comes from the data directory
     */
    public static Mono<Lsn> of(
            Path dataDirectory, Supplier<ConnectionSettings> role, Supplier<PostgresClient> client, Scheduler files) {
        return Mono.fromCallable(() -> RunningServer.address(dataDirectory.toAbsolutePath())
                        .map(own -> ConnectionSettings.of(own, Map.of()).hosts().get(0))
                        .map(host -> role.get().forReceiver(host, "tidemark archive-get"))
                        .orElse(null))
                .subscribeOn(files)
                .flatMap(settings -> Mono.usingWhen(
                        client.get().connect(settings, SessionMode.SQL),
                        session -> session.query(QUERY),
                        PostgresConnection::close))
                .mapNotNull(result -> result.single().text(0))
                .map(Lsn::parse)
                .timeout(LIMIT, files)
                .onErrorComplete(Exception.class);
    }
}
