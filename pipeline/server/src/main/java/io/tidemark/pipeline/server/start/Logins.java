package io.tidemark.pipeline.server.start;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitCleanUp;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.postgres.ArchiverState;
import io.tidemark.pipeline.postgres.ConnectionSettings;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import io.tidemark.pipeline.postgres.SessionMode;
import io.tidemark.pipeline.postgres.conninfo.Conninfo;
import io.tidemark.pipeline.restore.settings.Gate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The ways into a server that a restore has started. Blocks. */
record Logins(ServerProcess server, Access access, int postgres) {
    static final int LOGIN_TRIGGERS_SINCE = 17;

    /** Only a superuser may give this option. */
    private static final String WITHOUT_TRIGGERS = " -c event_triggers=off";

    private static final List<String> KEYWORDS = List.of("user", "passfile", "dbname");
    private static final Set<String> THIS_HOST = Set.of("localhost", "127.0.0.1", "::1");
    private static final Set<String> VARIABLES = Set.of("HOME", "PGUSER", "PGPASSWORD", "PGPASSFILE");

    /** pg_hba.conf often lets Tidemark's role into one database only, and the owner of the data directory into all. Logins that fire no trigger come first. */
    List<DatabaseTrial.Login> all() {
        Stream<Map<String, String>> options = postgres < LOGIN_TRIGGERS_SINCE
                ? Stream.of(Map.of())
                : Stream.of(Map.of("options", WITHOUT_TRIGGERS), Map.of());
        return options.flatMap(more -> connections().map(connection -> login(() -> settings(connection, more))))
                .toList();
    }

    /** Returns the same for a server that is closed. Only a superuser gets in. */
    List<DatabaseTrial.Login> pastTheGate() {
        return connections()
                .map(connection -> login(() -> settings(
                                connection,
                                Map.of(
                                        "options",
                                        Gate.PASS + (postgres < LOGIN_TRIGGERS_SINCE ? "" : WITHOUT_TRIGGERS)))
                        .withoutConversion()))
                .toList();
    }

    /** Returns logins without any option, which convert no text. */
    List<DatabaseTrial.Login> plain() {
        return connections()
                .map(connection -> login(() -> settings(connection, Map.of()).withoutConversion()))
                .toList();
    }

    private Stream<String> connections() {
        return Stream.of(access.connection(), "").distinct();
    }

    /** Returns the databases in which the list of all may be read. */
    List<String> firstDatabases() {
        return Stream.concat(database().stream(), Stream.of("postgres", "template1"))
                .distinct()
                .toList();
    }

    private Optional<String> database() {
        try {
            return Optional.ofNullable(Conninfo.words(access.connection()).get("dbname"));
        } catch (TidemarkException saidAtTheLogin) {
            return Optional.empty();
        }
    }

    DatabaseTrial.Login login(Supplier<ConnectionSettings> settings) {
        return (database, steps) -> {
            PostgresConnection session =
                    await(access.client().connect(settings.get().withDatabase(database), SessionMode.SQL));
            try {
                String process =
                        await(session.query("SELECT pg_backend_pid()")).single().text(0);
                // If the server listens on other addresses only, another one may have its port on the loopback address.
                if (!server.hasStarted(Long.parseLong(requireNonNull(process)))) {
                    throw new PostgresFailed(
                            "another server answers at " + session.server().where());
                }
                steps.accept(session);
            } finally {
                awaitCleanUp(Duration.ofSeconds(5), session.close());
            }
        };
    }

    /** Counts the failures of {@code archive_command}. A recovery resets the server's counter. */
    LongSupplier failures() {
        List<DatabaseTrial.Login> logins = new ArrayList<>(all());
        LongSupplier logged = server.log().counter("archive command failed");
        return () -> {
            AtomicLong count = new AtomicLong();
            while (!logins.isEmpty()) {
                try {
                    logins.get(0)
                            .in(
                                    firstDatabases().get(0),
                                    session -> count.set(
                                            await(ArchiverState.read(session)).failedCount()));
                    return count.get();
                } catch (TidemarkException refused) {
                    logins.remove(0);
                }
            }
            return logged.getAsLong();
        };
    }

    /** Returns the end of the replayed WAL if the server has paused at its target. */
    Optional<Lsn> paused() {
        PostgresConnection session;
        try {
            session = await(access.client().connect(settings(access.connection(), Map.of()), SessionMode.SQL));
        } catch (PostgresFailed refused) {
            if (!server.isReady()) {
                return Optional.empty();
            }
            throw new PostgresFailed(
                    "the server runs, but only a session can tell whether it has paused at the target: "
                            + refused.getMessage(),
                    "ask it yourself: SELECT pg_catalog.pg_get_wal_replay_pause_state()",
                    refused);
        }
        try {
            QueryResult.Row row = await(
                            session.query(
                                    "SELECT CASE WHEN pg_is_in_recovery() THEN pg_get_wal_replay_pause_state() END, pg_last_wal_replay_lsn()"))
                    .single();
            return "paused".equals(row.text(0))
                    ? Optional.ofNullable(row.text(1)).map(Lsn::parse)
                    : Optional.empty();
        } finally {
            awaitCleanUp(Duration.ofSeconds(5), session.close());
        }
    }

    /** Takes nothing from the cluster's connection or from the environment that could lead to another server. */
    private ConnectionSettings settings(String connection, Map<String, String> more) {
        Map<String, String> words = new TreeMap<>(Conninfo.words(connection));
        // The password file has the password under the host of the connection.
        String host = words.getOrDefault("host", "");
        words.keySet().retainAll(KEYWORDS);
        String sockets = server.socketDirectory();
        words.putAll(Map.of(
                "host",
                THIS_HOST.contains(host)
                        ? host
                        : sockets.isEmpty()
                                ? "127.0.0.1"
                                : sockets.startsWith("@")
                                        ? sockets
                                        : server.data().resolve(sockets).toString(),
                "port",
                server.port(),
                "sslmode",
                "disable"));
        words.putAll(more);
        Map<String, String> variables = new TreeMap<>(access.environment());
        variables.keySet().retainAll(VARIABLES);
        return ConnectionSettings.of(words, variables);
    }
}
