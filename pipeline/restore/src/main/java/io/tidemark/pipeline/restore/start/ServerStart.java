package io.tidemark.pipeline.restore.start;

import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.base.hint.OwnCommand;
import io.tidemark.pipeline.postgres.PostgresClient;
import io.tidemark.pipeline.postgres.RunningServer;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.restore.archiving.ArchiveProof;
import io.tidemark.pipeline.restore.config.ConfigurationPlan;
import io.tidemark.pipeline.restore.plan.PatroniSigns;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.ServerSetting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;

/** {@code restore --start}: starts the restored server with its own configuration, and waits for its target. */
public final class ServerStart {
    /** The port of a copy, beside an origin that has the default. */
    private static final int PORT_OF_COPIES = 5433;

    private final StartCommand command;
    private final ServerPrograms programs;
    private final @Nullable Integer port;
    private final @Nullable Path log;
    private final Stay stay;
    private final Wishes wishes;

    /** Found before {@code --in-place} renames the directory that tells it. */
    private @Nullable Path program;

    /**
     * @param port null for the configured one, or for 5433 if the server is a copy
     * @param log null for {@code server.log} in the data directory
     */
    public ServerStart(
            StartCommand command,
            ServerPrograms programs,
            @Nullable Integer port,
            @Nullable Path log,
            Stay stay,
            Wishes wishes) {
        this.wishes = wishes;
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

    /**
     * @param typed the command as the user has typed it
     * @param opensAtOnce whether the indexes stay unchecked
     * @param setsArchivingUpLater whether production cannot archive yet, because its host has no configuration
     */
    public record Wishes(OwnCommand typed, boolean opensAtOnce, boolean setsArchivingUpLater) {}

    /**
     * What a start works with.
     *
     * @param progress shows a step of this name while it runs
     */
    public record Means(Access access, ArchiveProof proof, Clock clock, Scheduler timer, Shown progress) {}

    /** Shows the progress of steps. */
    public interface Shown {
        <T> T during(String what, Function<Progress, T> steps);
    }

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

    /** @param fault what the command ends with, after it has reported the start; null if all is well */
    public record Outcome(Started started, @Nullable PostgresFailed fault) {
        public void requireNoFault() {
            if (fault != null) {
                throw fault;
            }
        }
    }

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
     * Starts the server of a restore that has been carried out, and returns when it has reached the target and is open to clients.
     *
     * @throws PostgresFailed also if one of its databases cannot be used. The server runs on then, for the sake of the others
     */
    public Outcome run(RestorePlan plan, Means means) {
        Path file = log == null ? plan.directory().resolve("server.log") : log;
        Destination destination = plan.request().destination();
        StartRecord start = new StartRecord(
                StartRecord.digest(wishes.typed()),
                words(plan),
                file,
                log == null ? command.debianLog(plan.directory()).orElse(file) : file,
                destination.lineage(),
                !wishes.setsArchivingUpLater() && !plan.settings().contains(new ServerSetting("archive_mode", "off")),
                Course.of(plan));
        StartedServer server = new StartedServer(start, means, wishes, stay);
        if (destination.action() == Destination.Action.PAUSE) {
            return server.untilPaused(plan);
        }
        start.close();
        return server.untilOpen(plan);
    }

    /**
     * Finishes the start of an earlier run of the same command; empty if there is none. Over a server that is stopped, a restore in place begins
     * anew instead, because its target may be another one by now.
     */
    public Optional<Outcome> finish(Destination destination, Means means) {
        return StartRecord.in(destination.directory())
                .filter(start -> stay == Stay.RUNNING && start.command().equals(StartRecord.digest(wishes.typed())))
                .filter(start ->
                        destination.onto() == Destination.Onto.NOTHING || RunningServer.runsIn(start.directory()))
                .map(start -> new StartedServer(start, means, wishes, stay).untilOpen(null));
    }
}
