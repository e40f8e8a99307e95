package io.tidemark.pipeline.cli.setup;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitCleanUp;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.archive.request.ArchiveCommandLine;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.ReceiveRules;
import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.cli.backup.BackupCommand;
import io.tidemark.pipeline.cli.check.CheckCommand;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.keys.RecoverySheet;
import io.tidemark.pipeline.cli.repository.InitCommand;
import io.tidemark.pipeline.keys.tde.KeyServerOfPgTde;
import io.tidemark.pipeline.maintenance.init.InitAdmission;
import io.tidemark.pipeline.maintenance.init.InitOperation;
import io.tidemark.pipeline.maintenance.init.InitReport;
import io.tidemark.pipeline.maintenance.init.Initialise;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.SessionMode;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.Systems;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.filling.FillingDirectory;
import io.tidemark.pipeline.restore.saved.RestoredServer;
import io.tidemark.pipeline.runtime.Occasion;
import io.tidemark.pipeline.runtime.cluster.DataDirectorySystem;
import io.tidemark.pipeline.runtime.cluster.FirstBackup;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.setup.ArchiveSettings;
import io.tidemark.pipeline.setup.ChangedConfiguration;
import io.tidemark.pipeline.setup.LocalServer;
import io.tidemark.pipeline.setup.NewInstallation;
import io.tidemark.pipeline.setup.PatroniSettings;
import io.tidemark.pipeline.setup.adoption.ArchiverRetry;
import io.tidemark.pipeline.setup.keys.RecoveryKeySource;
import io.tidemark.pipeline.setup.keys.WritablePlace;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The steps of {@code setup} under one configuration, which need not be written yet, and what they print. */
final class SetupSteps {
    private final CommandContext context;
    private final ClusterSettings cluster;
    private final LocalServer server;
    private final ArchiveSettings settings;
    private final Map<String, String> changes;
    private final Output out;

    /** When setup takes a backup. */
    enum Backup {
        IF_NONE(ShownCommand.of("setup")),
        /** After an upgrade was rolled back, the system has backups, but a new one shows that it is production again. */
        ALWAYS(ShownCommand.of("setup", "--new-system")),
        /** After a disaster recovery. Nothing expires, because the user has not yet seen that all is well. */
        ADOPTING(ShownCommand.of("setup", "--adopt"));

        /** The next run of setup, which goes on from here. */
        @SuppressWarnings("ImmutableEnumChecker") // Its list is a copy that cannot be changed.
        private final ShownCommand command;

        Backup(ShownCommand command) {
            this.command = command;
        }
    }

    /** Asks the server for its settings. Fails if it has another archiver. */
    SetupSteps(CommandContext context, LocalServer server) {
        this(context, server, ArchiveSettings::changes);
    }

    /** Does the same for a restored server, whose archive_command may name the files of the lost host. */
    static SetupSteps adopting(CommandContext context, LocalServer server) {
        return new SetupSteps(context, server, ArchiveSettings::changesOnNewHost);
    }

    /** Does the same, and also lets the server write WAL summaries. */
    static SetupSteps summarizing(CommandContext context, LocalServer server) {
        return new SetupSteps(
                context, server, (settings, command) -> Summaries.changes(context, server, settings, command));
    }

    private SetupSteps(
            CommandContext context,
            LocalServer server,
            BiFunction<ArchiveSettings, String, Map<String, String>> toChange) {
        this.context = context;
        this.cluster = context.cluster();
        this.server = server;
        this.out = context.console().out();
        this.settings = inSession(session -> ArchiveSettings.read(session, server.dataDirectory()));
        this.changes = toChange.apply(
                settings, CheckCommand.archiveCommand(context, cluster).text());
    }

    /** Returns a context with this text as its configuration. Variables of the shell are left out, because the server does not have them. */
    static CommandContext with(CommandContext context, EffectiveConfiguration.Text text, List<String> set) {
        return context.with(context.site()
                .with(
                        ConfigurationReader.readAgain(text, set, Map.of(), context.workingDirectory()),
                        Occasion.COMMAND,
                        context.site().events()));
    }

    private <T> T inSession(Function<PostgresConnection, T> steps) {
        PostgresConnection session = await(
                context.site().postgres().connect(context.site().connection(server.connection()), SessionMode.SQL));
        try {
            return steps.apply(session);
        } finally {
            awaitCleanUp(Duration.ofSeconds(5), session.close());
        }
    }

    private List<RepositorySettings> repositories() {
        return context.configuration().repositories(List.of());
    }

    private Stream<Path> repositoryDirectories() {
        return repositories().stream()
                .flatMap(one -> one.place() instanceof RepositoryPlace.Directory place
                        ? Stream.of(place.directory())
                        : Stream.empty());
    }

    /** Returns the directories into which setup writes. */
    List<Path> directories() {
        if (repositoryDirectories().anyMatch(directory -> directory.startsWith(server.dataDirectory()))) {
            throw new UsageError(
                    "the repository would be in the data directory, and be lost with it",
                    "choose a directory on another disk, or a bucket");
        }
        return Stream.concat(
                        Stream.ofNullable(
                                Path.of(context.effective().file().name()).getParent()),
                        repositoryDirectories())
                .toList();
    }

    /** Fails if the server archives for another cluster, or if the new cluster's directories cannot be made. */
    void requireFreeToAdd() {
        settings.requireNoOtherThan(
                CheckCommand.archiveCommand(context, cluster).text());
        directories().forEach(WritablePlace::require);
    }

    /** Fails if another system has taken the place of the one that the repositories know. */
    void requireKnownSystem() {
        try {
            repositories().forEach(one -> requireAdmitted(context, one, server));
        } catch (IntegrityFailed other) {
            throw new IntegrityFailed(
                    String.valueOf(other.getMessage()), "after a major upgrade: `tidemark setup --new-system`", other);
        }
    }

    /** Fails unless a repository belongs to this server's system. */
    static void requireAdmitted(CommandContext context, RepositorySettings repository, LocalServer server) {
        awaitDone(Systems.requireAdmitted(
                context.site().store(context.cluster(), repository),
                DataDirectorySystem.read(server.dataDirectory()).orElseThrow(),
                DataDirectorySystem.postgres(server.dataDirectory()),
                context.site().open(context.cluster(), repository)));
    }

    boolean changesServer() {
        return !changes.isEmpty() && !server.isUnderPatroni();
    }

    /** pg_tde leaves its files behind when it is uninstalled, so they count only if it is loaded. */
    List<KeyServerOfPgTde> keyServers() {
        return settings.hasPgTde()
                ? KeyServerOfPgTde.of(cluster, context.configuration().keys())
                : List.of();
    }

    boolean canSummarize() {
        return settings.againstSummaries(server).isEmpty();
    }

    /** Returns the line for the plan. */
    String proposeRehearsal(BiConsumer<String, String> set) {
        return WeeklyRehearsal.propose(context, inSession(ArchiveSettings::bytesOfACopy), set);
    }

    boolean hasRepository() {
        return new InitOperation(context.site(), cluster).isDone();
    }

    /** @param installation null if the configuration exists */
    void printPlan(@Nullable NewInstallation installation, @Nullable RecoveryKeySource recovery) {
        printPlaces();
        line(
                "configuration",
                context.effective().file().name()
                        + (installation == null ? " stays as it is" : ", for cluster " + cluster.name()));
        if (installation != null) {
            new InstallationText(context).print(installation, requireNonNull(recovery));
        }
        printSettings();
    }

    /** Prints the plan for a change of a configuration that exists. */
    void printChange(ChangedConfiguration changed, String meaning) {
        printPlaces();
        line("plan", meaning);
        printChanges(context, changed);
        printSettings();
    }

    static void printChanges(CommandContext context, ChangedConfiguration changed) {
        line(
                context,
                "configuration",
                context.effective().file().name() + (changed.changes().isEmpty() ? " stays as it is" : " gets:"));
        changed.changes().forEach((key, value) -> line(context, "", key + ": " + value));
    }

    void printPlaces() {
        line("server", settings.described() + " in " + server.dataDirectory());
        repositories().forEach(one -> line("repository", one.place().of(cluster.name())));
    }

    void printSettings() {
        if (cluster.schedule().isSet()) {
            var unused = ServiceStep.of(context, cluster).warnsOfOtherFile();
        }
        changes.forEach((name, value) -> line(
                server.isUnderPatroni() ? "for Patroni" : "setting", name + " = '" + value.replace("'", "''") + "'"));
    }

    private void line(String label, String text) {
        line(context, label, text);
    }

    static void line(CommandContext context, String label, String text) {
        context.console().out().println(String.format(Locale.ROOT, "%-16s%s", label, Printable.of(text)));
    }

    InitReport makeRepository(InitAdmission.Mode mode, Initialise.RecoveryKey recoveryKey) {
        InitOperation init = new InitOperation(context.site(), cluster);
        init.requirePlaces();
        repositoryDirectories().forEach(WritablePlace::makeDirectory);
        InitReport made = init.run(mode, recoveryKey, () -> {});
        new FirstBackup(context.site(), cluster).expect();
        InitCommand.warnOfLifecycle(context, init);
        return made;
    }

    void printSheet(InitReport made) {
        out.println();
        RecoverySheet.print(made, context);
        out.println();
    }

    void printSheetIsOld() {
        line("note", "a restore needs these settings too: `tidemark sheet` prints the recovery sheet again");
    }

    /** Lets the server archive. If it does so already, checks everything and takes the first backup. */
    ExitCode finish(Backup backup) {
        if (backup == Backup.ADOPTING) {
            inSession(session -> {
                ArchiveSettings.reset(
                        session, RestoredServer.in(server.dataDirectory()).recoverySettings());
                return session;
            });
        }
        if (changesServer()) {
            inSession(session -> {
                ArchiveSettings.apply(session, changes);
                return changes;
            });
        }
        if (server.isUnderPatroni() && !changes.isEmpty()) {
            line(
                    "next",
                    "patronictl edit-config"
                            + changes.entrySet().stream()
                                    .map(change -> " -p " + ShellWord.of(change.getKey() + "=" + change.getValue()))
                                    .collect(Collectors.joining()));
        }
        if (server.isUnderPatroni()) {
            printForPatroni();
        }
        if (settings.needsRestart(changes)) {
            line(server.isUnderPatroni() ? "then" : "next", server.restartCommand());
        } else if (changes.isEmpty() || !server.isUnderPatroni()) {
            return checkAndBackUp(backup);
        }
        line(
                "then",
                command(backup.command)
                        + (backup == Backup.IF_NONE ? "" : "    # this server has no backup until then"));
        return ExitCode.DONE;
    }

    private void printForPatroni() {
        ArchiveCommandLine command = CheckCommand.archiveCommand(context, cluster);
        line("Patroni", "patroni.yml needs these keys on every node; merge those that it lacks, and reload Patroni:");
        PatroniSettings.lines(
                        command.text(),
                        cluster.receive().runner() == ReceiveRules.Runner.SERVICE
                                ? cluster.receive().slot()
                                : null,
                        settings.hasPgTde() ? PatroniSettings.waldump(command.launcher()) : null)
                .forEach(yaml -> out.println(Printable.of(yaml)));
        line(
                "then",
                "copy " + Path.of(context.effective().file().name()).getParent()
                        + " to the other nodes; docs/platforms/"
                        + (settings.hasPgTde() ? "patroni-with-a-kms.md" : "patroni.md") + " has the rest");
    }

    private ExitCode checkAndBackUp(Backup backup) {
        boolean hasBackup = backup == Backup.IF_NONE && hasBackup();
        inSession(session -> {
            new ArchiverRetry(session).awaitResult();
            return session;
        });
        ServiceStep service = ServiceStep.of(context, cluster);
        // The service is started after setup, and the first backup comes next.
        ExitCode checked = new CheckCommand()
                .runBriefly(
                        context,
                        finding -> service.willMend(finding)
                                || !hasBackup
                                        && (finding.probe().equals("restore")
                                                || finding.concern() == Concern.WAL_GIVEN_UP));
        if (checked != ExitCode.DONE) {
            line("next", "fix what has failed, and run " + command(backup.command) + " again");
            return checked;
        }
        if (!hasBackup && new FillingDirectory(server.dataDirectory()).isUnfinished()) {
            line(
                    "next",
                    command(ShownCommand.of("filling", "--wait")) + " && " + command(ShownCommand.of("backup"))
                            + "    # no backup can be taken until the filling has ended");
        } else if (!hasBackup) {
            out.println();
            (backup == Backup.ADOPTING ? BackupCommand.keepingAll() : new BackupCommand())
                    .run(with(context, context.effective().file(), List.of("backup.checkpoint=fast")));
        }
        out.println();
        if (cluster.root() == null) {
            line("next", "`tidemark init` prints the root: put it into the configuration");
        }
        if (cluster.schedule().isSet() && service.warnsOfOtherFile()) {
            return ExitCode.USAGE;
        }
        service.print();
        line("next", command(ShownCommand.of("rehearse")) + "    # proves that a restore works");
        return ExitCode.DONE;
    }

    private boolean hasBackup() {
        try (Repository repository =
                await(context.site().open(cluster, repositories().get(0)))) {
            var system = DataDirectorySystem.read(server.dataDirectory()).orElseThrow();
            return !new Inventory(repository, system).unexpired().isEmpty();
        }
    }

    private String command(ShownCommand command) {
        return context.site().hints(cluster.name()).line(command);
    }
}
