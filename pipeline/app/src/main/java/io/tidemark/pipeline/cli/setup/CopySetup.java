package io.tidemark.pipeline.cli.setup;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.config.ClusterSettings;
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
import io.tidemark.pipeline.restore.server.OwnPrincipalKey;
import io.tidemark.pipeline.setup.ChangedConfiguration;
import io.tidemark.pipeline.setup.LocalServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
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

    /** @param mayGoOn asks the user */
    ExitCode run(CommandContext given, @Nullable Path directory, @Nullable String connection, BooleanSupplier mayGoOn) {
        CommandContext context = SetupSteps.with(given, given.effective().file(), List.of());
        String name = given.options().cluster();
        if (name == null || name.equals(origin) || directory == null || (port == null) == (connection == null)) {
            throw new UsageError(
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
        ClusterSettings from = context.configuration().cluster(origin);
        LocalServer server = new LocalServer(directory, connection == null ? besides(from) : connection);
        ChangedConfiguration changed = ChangedConfiguration.addingCopy(
                context.effective(), name, server, given.options().set());
        for (int i = 0;
                i < from.excluded().size()
                        && !context.configuration().clusters().containsKey(name);
                i++) {
            changed.set("backup.exclude." + i, from.excluded().get(i).toString());
        }
        changed.requireWritable();
        CommandContext added = SetupSteps.with(given, changed.text(), List.of());
        new ClusterPorts(added.configuration()).requireFree(added.cluster());
        SetupSteps.line(
                context,
                "plan",
                "cluster " + name
                        + " gets backups of its own, with the same repository key and recovery key as the others");
        SetupSteps.printChanges(context, changed);
        if (!mayGoOn.getAsBoolean()) {
            return ExitCode.DONE;
        }
        InitOperation init = new InitOperation(added.site(), added.cluster());
        init.requirePlaces();
        InitReport made = init.run(InitAdmission.Mode.REFUSE, Initialise.RecoveryKey.WAIVED, () -> {});
        changed.set("root", made.root());
        changed.write();
        added.console().out().println();
        RecoverySheet.print(made, added);
        added.console().out().println();
        SetupSteps.line(added, "next", added.site().hints(from.name()).line(refresh(from, name, directory)));
        SetupSteps.line(added, "then", added.site().hints(name).line(ShownCommand.of("backup")));
        return ExitCode.DONE;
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
