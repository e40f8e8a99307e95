package io.tidemark.pipeline.server.start;

import com.google.gson.JsonObject;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import io.tidemark.pipeline.restore.config.DebianClusters;
import io.tidemark.pipeline.restore.host.StartCommand;
import io.tidemark.pipeline.restore.plan.PatroniSigns;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.server.corrections.DatabaseStates;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The command lines of a restored server, without the choices that a second run may change.
 *
 * @param program {@code postgres}; null if it was not found
 * @param options name the data directory and the configuration
 * @param debian the command of Debian that starts the server; empty if Debian does not manage it
 * @param needsOtherPort whether the configuration has the origin's port
 * @param isPatronis whether the configuration has the address of the node that took the backup
 * @param shown the command with which the user starts the server
 */
record ServerCommands(
        int postgres,
        @Nullable Path program,
        List<String> options,
        List<String> debian,
        boolean needsOtherPort,
        boolean isPatronis,
        String shown) {
    /** The port of a copy, beside an origin that has the default. */
    static final int PORT_OF_COPIES = 5433;

    /** Blocks. */
    static ServerCommands of(RestorePlan plan, StartCommand command, @Nullable Path program) {
        Path data = plan.directory();
        // A data_directory in the restored configuration would lead to the origin.
        List<String> options = new ArrayList<>(List.of("-D", data.toString(), "-c", "data_directory=" + data));
        configuration(plan, command).ifPresent(file -> options.addAll(List.of("-c", "config_file=" + file)));
        return new ServerCommands(
                plan.draft().backup().cluster().postgres(),
                program,
                options,
                command.debian(data).orElse(List.of()),
                plan.request().destination().needsOtherPort(),
                PatroniSigns.in(plan),
                command.of(plan));
    }

    /** Returns the server's {@code postgresql.conf} if that is known to be outside of the data directory. Blocks. */
    static Optional<String> configuration(RestorePlan plan, StartCommand command) {
        return new DebianClusters(command.clusters())
                .of(plan.directory())
                .map(cluster -> cluster.resolve("postgresql.conf"))
                .or(plan::configurationElsewhere)
                .map(Path::toString)
                .or(() -> plan.hasConfiguration() ? Optional.empty() : StartCommand.usedBefore(plan.directory()));
    }

    ServerCommands with(Path other) {
        return new ServerCommands(postgres, other, options, debian, needsOtherPort, isPatronis, shown);
    }

    /**
     * Returns the command for a server that serves clients.
     *
     * @param port null for the default
     * @param log null unless the user has named one
     */
    List<String> forClients(@Nullable Integer port, @Nullable Path log) {
        if (!debian.isEmpty()) {
            return Stream.concat(debian.stream(), log == null ? Stream.empty() : Stream.of("--", "-l", log.toString()))
                    .toList();
        }
        List<String> words = direct(isPatronis ? List.of("listen_addresses=127.0.0.1") : List.of());
        if (port != null || needsOtherPort) {
            words.addAll(List.of("-p", Objects.toString(port, Integer.toString(PORT_OF_COPIES))));
        }
        return words;
    }

    /** Returns the command for a server that only its owner can reach, and that is promoted at its target. */
    List<String> inPrivate(Path socketDirectory, Path rules) {
        List<String> settings = new ArrayList<>(List.of(
                "listen_addresses=",
                "unix_socket_directories=" + socketDirectory,
                "hba_file=" + rules,
                "recovery_target_action=promote"));
        if (postgres >= Logins.LOGIN_TRIGGERS_SINCE) {
            settings.add("event_triggers=off");
        }
        return direct(settings);
    }

    private List<String> direct(List<String> settings) {
        if (program == null) {
            throw new PostgresFailed(
                    "the server stays closed to clients: its corrections need the program postgres, which was not found",
                    "run the same command again with --pg-bin DIR");
        }
        List<String> words = new ArrayList<>(List.of(program.toString()));
        words.addAll(options);
        settings.forEach(setting -> words.addAll(List.of("-c", setting)));
        return words;
    }

    JsonObject json() {
        JsonObject json = new JsonObject();
        json.addProperty("postgres", postgres);
        json.addProperty("program", Objects.toString(program, null));
        json.add("options", DatabaseStates.texts(options));
        json.add("debian", DatabaseStates.texts(debian));
        json.addProperty("needsOtherPort", needsOtherPort ? 1 : 0);
        json.addProperty("isPatronis", isPatronis ? 1 : 0);
        json.addProperty("shown", shown);
        return json;
    }

    /** @throws IllegalArgumentException for anything that {@link #json} does not write */
    static ServerCommands of(JsonFields json) {
        return new ServerCommands(
                json.integer("postgres", 1, Integer.MAX_VALUE),
                json.isNull("program") ? null : json.parsed("program", Path::of),
                json.texts("options", word -> word),
                json.texts("debian", word -> word),
                json.integer("needsOtherPort", 0, 1) == 1,
                json.integer("isPatronis", 0, 1) == 1,
                json.text("shown"));
    }
}
