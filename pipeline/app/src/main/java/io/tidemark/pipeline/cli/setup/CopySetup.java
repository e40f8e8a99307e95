package io.tidemark.pipeline.cli.setup;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.OwnCommand;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.keys.RecoverySheet;
import io.tidemark.pipeline.keys.tde.TdeDirectory;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.maintenance.init.InitAdmission;
import io.tidemark.pipeline.maintenance.init.InitOperation;
import io.tidemark.pipeline.maintenance.init.InitReport;
import io.tidemark.pipeline.maintenance.init.Initialise;
import io.tidemark.pipeline.postgres.ConnectionSettings;
import io.tidemark.pipeline.postgres.conninfo.Conninfo;
import io.tidemark.pipeline.restore.config.ClusterPorts;
import io.tidemark.pipeline.restore.config.DebianClusters;
import io.tidemark.pipeline.restore.settings.OwnPrincipalKey;
import io.tidemark.pipeline.runtime.cluster.FirstBackup;
import io.tidemark.pipeline.setup.ChangedConfiguration;
import io.tidemark.pipeline.setup.LocalServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** {@code setup --copy-of}: adds a cluster that has no server yet, because {@code restore --become} will make it from another one. */
final class CopySetup {
    @Option(
            names = "--copy-of",
            paramLabel = "CLUSTER",
            description =
                    "Add a cluster such as staging, which is refreshed from this one and needs no server yet. Prints the command for the refresh.")
    @Nullable
    String origin;

    @Option(names = "--port", paramLabel = "N", description = "With --copy-of: the port of the new cluster.")
    @Nullable
    Integer port;

    boolean isAsked() {
        if (origin == null && port != null) {
            throw new UsageError("--port has no meaning without --copy-of", "name the server with --data-directory");
        }
        return origin != null;
    }

    /**
     * What the other options of {@code setup} say.
     *
     * @param recoveryKey opens the repositories of a lost host's cluster of the same name
     */
    record Asked(
            @Nullable Path directory,
            @Nullable String connection,
            @Nullable Path recoveryKey,
            OwnCommand typed) {}

    /** @param mayGoOn asks the user */
    ExitCode run(CommandContext given, Asked asked, BooleanSupplier mayGoOn) {
        Path directory = asked.directory();
        String connection = asked.connection();
        CommandContext context = SetupSteps.with(given, given.effective().file(), List.of());
        String name = given.options().cluster();
        if (name == null || name.equals(origin) || directory == null || (port == null) == (connection == null)) {
            throw incomplete();
        }
        ClusterSettings from = context.configuration().cluster(origin);
        LocalServer server = new LocalServer(directory, connection == null ? besides(from) : connection);
        Map<Boolean, List<String>> isPassphrase = given.options().set().stream()
                .collect(Collectors.partitioningBy(setting -> setting.startsWith("keys.recovery-passphrase=")));
        ChangedConfiguration changed = ChangedConfiguration.addingCopy(
                context.effective(), name, server, requireNonNull(isPassphrase.get(false)));
        if (!context.configuration().clusters().containsKey(name)) {
            IntStream.range(0, from.excluded().size())
                    .forEach(i -> changed.set(
                            "backup.exclude." + i, from.excluded().get(i).toString()));
        }
        changed.requireWritable();
        CommandContext added = SetupSteps.with(given, changed.text(), List.of());
        new ClusterPorts(added.configuration()).requireFree(added.cluster());
        boolean isClosed = needsRecoveryKey(added, asked);
        SetupSteps.line(
                context,
                "plan",
                "cluster " + name + (isClosed ? " goes on with its earlier backups" : " gets backups of its own")
                        + ", with the same repository key and recovery key as the others");
        SetupSteps.printChanges(context, changed);
        if (!mayGoOn.getAsBoolean()) {
            return ExitCode.DONE;
        }
        if (isClosed) {
            List<String> opening = new ArrayList<>(requireNonNull(isPassphrase.get(true)));
            opening.add("keys.recovery-key=" + asked.recoveryKey());
            int generation = new HostAdmission(SetupSteps.with(given, changed.text(), opening))
                    .admit()
                    .generation();
            SetupSteps.line(context, "keyset", "generation " + generation + " is for this host's keys");
        }
        InitOperation init = new InitOperation(added.site(), added.cluster());
        init.requirePlaces();
        InitReport made = init.run(InitAdmission.Mode.REFUSE, Initialise.RecoveryKey.WAIVED, () -> {});
        if (Files.notExists(directory.resolve("PG_VERSION"))) {
            new FirstBackup(added.site(), added.cluster()).expectServer();
        }
        changed.set("root", made.root());
        changed.write();
        added.console().out().println();
        RecoverySheet.print(made, added);
        added.console().out().println();
        SetupSteps.line(added, "next", added.site().hints(from.name()).line(refresh(from, name, directory)));
        SetupSteps.line(added, "then", added.site().hints(name).line(ShownCommand.of("backup")));
        return ExitCode.DONE;
    }

    private UsageError incomplete() {
        return new UsageError(
                "--copy-of needs the name of the new cluster, its data directory, and either its port or its connection",
                "for example "
                        + ShownCommand.of(
                                "setup",
                                "--cluster",
                                "staging",
                                "--copy-of",
                                requireNonNull(origin),
                                "--data-directory",
                                "/srv/staging",
                                "--port",
                                5433));
    }

    /** Fails if the repositories exist, this host cannot decrypt them, and the user has not brought what does. Returns whether they need the recovery key. */
    private static boolean needsRecoveryKey(CommandContext added, Asked asked) {
        EarlierCluster earlier = new EarlierCluster(added);
        Optional<String> why = earlier.whyClosed();
        if (why.isPresent() && (asked.recoveryKey() == null || added.cluster().root() == null)) {
            OwnCommand again = asked.typed();
            for (OwnCommand.Option option : earlier.opening()) {
                again = option.name().equals("--recovery-key") && asked.recoveryKey() != null
                        ? again
                        : again.with(option);
            }
            throw new KeysFailed(
                    why.get(),
                    "to go on with those backups, take ROOT from the recovery sheet of "
                            + added.cluster().name() + ": " + new ShownCommand(again.words()) + ". "
                            + earlier.otherWays(asked.typed().withoutValuesOf("--recovery-key")));
        }
        return why.isPresent();
    }

    /** The copy has the origin's roles and its directory for sockets, but it runs on this host. */
    private String besides(ClusterSettings from) {
        if (DebianClusters.port(String.valueOf(port))
                .filter(number -> number > 0)
                .isEmpty()) {
            throw new UsageError("--port " + port + ", expected a number from 1 to 65535");
        }
        Map<String, String> words = new LinkedHashMap<>(Conninfo.words(Objects.toString(from.connection(), "")));
        if (words.containsKey("hostaddr")
                || !words.getOrDefault("host", "/").matches("[/@][^,]*|localhost|127\\.0\\.0\\.1|::1")) {
            throw new UsageError(
                    "the connection of cluster " + from.name()
                            + " may lead to another host, so it does not fit a copy on this one",
                    "give --connection 'host=/var/run/postgresql port=" + port + "' instead of --port");
        }
        words.put("port", String.valueOf(port));
        return ConnectionSettings.text(words);
    }

    /** If the origin is on another host, the restore itself proposes the options for pg_tde. */
    private static ShownCommand refresh(ClusterSettings from, String name, Path directory) {
        OwnCommand command = new OwnCommand(List.of("restore", "--cluster", from.name(), "--become", name, "--start"));
        Path data = from.dataDirectory();
        TdeFiles files =
                data == null || !Files.isReadable(data) ? TdeFiles.none() : TdeDirectory.read(data, TdeFiles.Scope.WAL);
        for (OwnCommand.Option option : files.hasKeys()
                ? OwnPrincipalKey.options(files, from, name, directory)
                : List.<OwnCommand.Option>of()) {
            command = command.with(option);
        }
        return new ShownCommand(command.words());
    }
}
