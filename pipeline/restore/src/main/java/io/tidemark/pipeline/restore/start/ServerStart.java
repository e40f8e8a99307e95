package io.tidemark.pipeline.restore.start;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitCleanUp;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.postgres.ArchiverState;
import io.tidemark.pipeline.postgres.ConnectionSettings;
import io.tidemark.pipeline.postgres.PostgresClient;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import io.tidemark.pipeline.postgres.SessionMode;
import io.tidemark.pipeline.postgres.conninfo.Conninfo;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.restore.archiving.ArchiveProof;
import io.tidemark.pipeline.restore.config.ConfigurationPlan;
import io.tidemark.pipeline.restore.plan.LostState;
import io.tidemark.pipeline.restore.plan.PatroniSigns;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.Destination;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** {@code restore --start}: starts the restored server with its own configuration, and waits for its target. */
public final class ServerStart {
    /** The port of a copy, beside an origin that has the default. */
    private static final int PORT_OF_COPIES = 5433;

    private static final List<String> LOGIN_KEYWORDS = List.of("user", "passfile", "dbname");
    private static final Set<String> THIS_HOST = Set.of("localhost", "127.0.0.1", "::1");
    private static final Set<String> LOGIN_VARIABLES = Set.of("HOME", "PGUSER", "PGPASSWORD", "PGPASSFILE");

    private final StartCommand command;
    private final ServerPrograms programs;
    private final @Nullable Integer port;
    private final @Nullable Path log;
    private final Stay stay;

    /** Found before {@code --in-place} renames the directory that tells it. */
    private @Nullable Path program;

    /**
     * @param port null for the configured one, or for 5433 if the server is a copy
     * @param log null for {@code server.log} in the data directory
     */
    public ServerStart(
            StartCommand command, ServerPrograms programs, @Nullable Integer port, @Nullable Path log, Stay stay) {
        this.stay = stay;
        this.command = command;
        this.programs = programs;
        this.port = port;
        this.log = log;
    }

    /**
     * How to log in to the server, to try its databases and to see whether it has paused at its target.
     *
     * @param connection that of the cluster; its role, password file and database are used, and its host if that is this one
     */
    public record Access(PostgresClient client, String connection, Map<String, String> environment) {}

    /** How long the server runs. */
    public enum Stay {
        RUNNING,
        /** Nobody can connect to it, and it is shut down when it has been promoted. Another program starts it then. */
        UNTIL_PROMOTED
    }

    /**
     * A server that has reached its target.
     *
     * @param usableDatabases those that were tried, and work
     * @param notes what was not checked, and what is different from the origin
     * @param archiving null unless the server runs in its origin's place
     */
    public record Started(
            @Json.Inline Recovered recovered,
            int port,
            Path log,
            List<String> usableDatabases,
            @Message List<String> notes,
            @Json.IfPresent ArchiveProof.@Nullable Archiving archiving) {}

    /** Fails if the server could not be started after this plan, as far as that is known before anything is written. */
    public void requirePossible(RestorePlan plan) {
        ServerProcess.requireUnprivileged();
        Path parent = log == null ? null : log.getParent();
        if (log != null
                && (Files.isDirectory(log) || !Files.isWritable(Files.exists(log) || parent == null ? log : parent))
                && !plan.directory().equals(parent)) {
            throw new UsageError("--log '" + log + "' cannot be written");
        }
        var unused = words(plan);
        ConfigurationPlan.Debian planned = plan.config().debian();
        if (planned != null && port != null) {
            throw new UsageError(
                    "--port has no meaning here: '" + plan.directory()
                            + "' becomes one of Debian's clusters, which pg_ctlcluster starts on port "
                            + planned.port(),
                    "leave --port out. To change the port, restore without --start and edit "
                            + plan.config().settingsFile());
        }
        // A cluster that is replaced may still run, and have the port.
        if (plan.request().destination().onto() == Destination.Onto.NOTHING && planned == null) {
            port(plan).ifPresent(ServerStart::requireFree);
        }
    }

    /** Returns the port for the command line; empty if the server's configuration decides. */
    public Optional<Integer> port(RestorePlan plan) {
        boolean isCopy = plan.request().destination().needsOtherPort()
                && command.debian(plan.directory()).isEmpty();
        return Optional.ofNullable(port).or(() -> isCopy ? Optional.of(PORT_OF_COPIES) : Optional.empty());
    }

    private static void requireFree(int port) {
        try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            probe.setReuseAddress(true);
        } catch (IOException e) {
            throw new RefusedForSafety(
                    "the restored server cannot listen on port " + port + ": " + SystemWords.of(e),
                    "give it another one: --port N",
                    e);
        }
    }

    private List<String> words(RestorePlan plan) {
        Path data = plan.directory();
        Optional<List<String>> debian = command.debian(data);
        if (debian.isPresent()) {
            if (port != null) {
                throw new UsageError(
                        "--port has no meaning here: '" + data + "' is started by " + String.join(" ", debian.get()));
            }
            return log == null
                    ? debian.get()
                    : Stream.concat(debian.get().stream(), Stream.of("--", "-l", log.toString()))
                            .toList();
        }
        // A data_directory in the restored configuration would lead to the origin.
        if (program == null) {
            program = programs.server(plan.draft().backup().cluster().postgres());
        }
        List<String> words =
                new ArrayList<>(List.of(program.toString(), "-D", data.toString(), "-c", "data_directory=" + data));
        port(plan).ifPresent(number -> words.addAll(List.of("-p", number.toString())));
        if (stay == Stay.UNTIL_PROMOTED) {
            // A server needs some socket, and only the owner can reach one in the data directory. This path is
            // relative, so it is never too long.
            words.addAll(List.of("-c", "listen_addresses=", "-c", "unix_socket_directories=."));
        } else if (PatroniSigns.in(plan)) {
            // The address in the configuration is that of the node that took the backup.
            words.addAll(List.of("-c", "listen_addresses=127.0.0.1"));
        }
        plan.configurationElsewhere().ifPresent(file -> words.addAll(List.of("-c", "config_file=" + file)));
        if (!plan.hasConfiguration()) {
            String file = StartCommand.usedBefore(data)
                    .orElseThrow(() -> new UsageError(
                            "--start: the backup has no postgresql.conf, and none is known for '" + data + "'",
                            "restore without --start, and start the server with its configuration"));
            words.addAll(List.of("-c", "config_file=" + file));
        }
        return words;
    }

    /**
     * Starts the server of a restore that has been carried out, and returns when it has reached the target.
     *
     * @throws PostgresFailed also if one of its databases cannot be used. The server runs on then, for the sake of the others
     */
    public Started run(RestorePlan plan, RecoveryWatch watch, Access access, ArchiveProof proof, Progress progress) {
        Path file = log == null ? plan.directory().resolve("server.log") : log;
        List<String> words = words(plan);
        AtomicReference<ServerProcess> started = new AtomicReference<>();
        boolean pauses = plan.request().destination().action() == Destination.Action.PAUSE;
        Recovered recovered = watch.follow(
                () -> started.updateAndGet(none -> ServerProcess.launch(words, plan.directory(), file)),
                server -> pauses && server.isReady() ? paused(server, access) : Optional.empty(),
                progress);
        String number = requireNonNull(started.get()).port();
        if (number.isEmpty()) {
            throw new PostgresFailed(
                    "PostgreSQL has reached the target, and has ended since then", "its log is " + file);
        }
        Path output = log == null ? command.debianLog(plan.directory()).orElse(file) : file;
        if (stay == Stay.UNTIL_PROMOTED) {
            watch.shutDown(started.get());
            return new Started(recovered, Integer.parseInt(number), output, List.of(), List.of(), null);
        }
        DatabaseTrial.Outcome tried = tryDatabases(plan, started.get(), access);
        ArchiveProof.Archiving archiving = plan.request().destination().lineage() == Destination.Lineage.SAME_CLUSTER
                ? proof.of(plan, recovered.timeline(), failures(started.get(), access))
                : null;
        if (!tried.unusable().isEmpty()) {
            List<String> details = new ArrayList<>();
            tried.unusable().forEach((database, why) -> details.add("database " + database + ": " + why));
            tried.notes().forEach(note -> details.add("note: " + note));
            if (archiving != null && archiving.state() != ArchiveProof.State.WORKS) {
                details.add("warning: " + archiving.text());
            }
            throw new PostgresFailed(
                    "the server has reached the target and runs on port " + number + ", but "
                            + Plural.of(tried.unusable().size(), "database") + " cannot be used: "
                            + LostState.named(tried.unusable().keySet()),
                    "if a locale or a library is missing, install it and restart the server; no new restore is needed. Its log is "
                            + output,
                    null,
                    details,
                    null);
        }
        return new Started(recovered, Integer.parseInt(number), output, tried.usable(), tried.notes(), archiving);
    }

    /** Counts the failures of {@code archive_command}. A recovery resets the server's counter. */
    private static LongSupplier failures(ServerProcess server, Access access) {
        List<DatabaseTrial.Login> logins = new ArrayList<>(logins(server, access));
        return () -> {
            AtomicLong count = new AtomicLong();
            while (!logins.isEmpty()) {
                try {
                    logins.get(0)
                            .in(
                                    databaseOf(access).orElse("postgres"),
                                    session -> count.set(
                                            await(ArchiverState.read(session)).failedCount()));
                    return count.get();
                } catch (TidemarkException refused) {
                    logins.remove(0);
                }
            }
            return server.logged("archive command failed");
        };
    }

    /** pg_hba.conf often lets Tidemark's role into one database only, and the owner of the data directory into all. */
    private static List<DatabaseTrial.Login> logins(ServerProcess server, Access access) {
        return Stream.of(access.connection(), "")
                .distinct()
                .map(connection -> loginOfTrial(server, new Access(access.client(), connection, access.environment())))
                .toList();
    }

    private static DatabaseTrial.Outcome tryDatabases(RestorePlan plan, ServerProcess server, Access access) {
        List<String> first = Stream.concat(databaseOf(access).stream(), Stream.of("postgres", "template1"))
                .filter(database -> !plan.databases().leftOut().containsValue(database))
                .distinct()
                .toList();
        return new DatabaseTrial(plan, logins(server, access), DatabaseTrial.Purpose.SERVICE).run(first);
    }

    private static DatabaseTrial.Login loginOfTrial(ServerProcess server, Access access) {
        return (database, steps) -> {
            PostgresConnection session =
                    await(access.client().connect(login(server, access).withDatabase(database), SessionMode.SQL));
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

    private static Optional<String> databaseOf(Access access) {
        try {
            return Optional.ofNullable(Conninfo.words(access.connection()).get("dbname"));
        } catch (TidemarkException saidAtTheLogin) {
            return Optional.empty();
        }
    }

    private static Optional<Lsn> paused(ServerProcess server, Access access) {
        PostgresConnection session;
        try {
            session = await(access.client().connect(login(server, access), SessionMode.SQL));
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
    private static ConnectionSettings login(ServerProcess server, Access access) {
        Map<String, String> words = new TreeMap<>(Conninfo.words(access.connection()));
        // The password file has the password under the host of the connection.
        String host = words.getOrDefault("host", "");
        words.keySet().retainAll(LOGIN_KEYWORDS);
        words.putAll(Map.of(
                "host",
                THIS_HOST.contains(host)
                        ? host
                        : server.socketDirectory().isEmpty() ? "127.0.0.1" : server.socketDirectory(),
                "port",
                server.port(),
                "sslmode",
                "disable"));
        Map<String, String> variables = new TreeMap<>(access.environment());
        variables.keySet().retainAll(LOGIN_VARIABLES);
        return ConnectionSettings.of(words, variables);
    }
}
