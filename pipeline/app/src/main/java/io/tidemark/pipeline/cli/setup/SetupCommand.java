package io.tidemark.pipeline.cli.setup;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.OwnCommand;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.text.Confirmation;
import io.tidemark.pipeline.maintenance.init.InitAdmission;
import io.tidemark.pipeline.maintenance.init.InitReport;
import io.tidemark.pipeline.maintenance.init.Initialise;
import io.tidemark.pipeline.setup.ChangedConfiguration;
import io.tidemark.pipeline.setup.LocalServer;
import io.tidemark.pipeline.setup.NewInstallation;
import io.tidemark.pipeline.setup.RepositoryAddress;
import io.tidemark.pipeline.setup.ServerChoice;
import io.tidemark.pipeline.setup.keys.RecoveryKeySource;
import io.tidemark.pipeline.setup.keys.WritablePlace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code setup}: leads from a running server to its first backup. Each run does what is still missing. */
@Command(
        name = "setup",
        header = "Sets up keys, configuration, repository and archiving for this server.",
        description =
                "Sets up backups for the server on this host: keys, configuration, repository and archiving. It shows its plan and asks."
                        + " It replaces no key and no other archiver, and restarts nothing. Run it again after the restart: it then checks, and takes the first backup.",
        footer = {
            "sudo -u postgres tidemark setup --repository /backup/tidemark",
            "sudo -u postgres tidemark setup --repository s3://pg-backups/prod --region eu-west-3",
            "sudo -u postgres tidemark setup --cluster sales    adds a second server",
            "tidemark setup --cluster staging --copy-of main --data-directory /srv/staging --port 5433",
            "sudo -u postgres tidemark setup --new-system       after pg_upgrade",
            "sudo -u postgres tidemark setup --adopt            after restore --take-over"
        })
public final class SetupCommand implements Verb {
    private static final String QUESTION = "Set this up?";
    private static final String UNDONE = "nothing was set up";

    @Option(
            names = "--repository",
            paramLabel = "DIR-or-URL",
            description =
                    "Where the backups go: a directory, s3://BUCKET/PREFIX, gs://BUCKET/PREFIX, azure://CONTAINER/PREFIX or"
                            + " sftp://USER@HOST/PATH.")
    @Nullable
    String repository;

    @Option(
            names = "--endpoint",
            paramLabel = "URL",
            description = "The address of a store of your own, such as MinIO.")
    @Nullable
    String endpoint;

    @Option(names = "--region", paramLabel = "NAME", description = "The region of an S3 bucket.")
    @Nullable
    String region;

    @Mixin
    KeyChoices keys = new KeyChoices();

    @Option(
            names = "--data-directory",
            paramLabel = "DIR",
            description = "Which server to use, if several run on this host. With --copy-of: where the copy goes.")
    @Nullable
    Path dataDirectory;

    @Option(
            names = "--connection",
            paramLabel = "CONNINFO",
            description = "How to connect as a superuser, if not through the server's Unix socket.")
    @Nullable
    String connection;

    @Option(
            names = "--new-system",
            description =
                    "The running server replaces the cluster's old one, as after a major upgrade or its rollback.")
    boolean newSystem;

    @Option(
            names = "--summaries",
            description =
                    "Let incremental backups read only the changed pages, by the WAL summaries of PostgreSQL 17 or later. They then do not notice damage in other pages.")
    boolean summaries;

    @Mixin
    AdoptOptions adoption = new AdoptOptions();

    @Mixin
    CopySetup copy = new CopySetup();

    @Option(names = "--yes", description = "Carry out the plan without asking.")
    boolean yes;

    @Option(names = "--dry-run", description = "Show the plan, and change nothing.")
    boolean dryRun;

    @Spec
    @Nullable
    CommandSpec spec;

    @Override
    public String whatIsLeft() {
        return ": the next `tidemark setup` continues from here";
    }

    @Override
    public ExitCode run(CommandContext context) {
        Path file = ConfigurationReader.file(context.options().config(), System.getenv(), context.workingDirectory());
        adoption.requireFitting();
        if (copy.isAsked()) {
            if (adoption.adopt
                    || newSystem
                    || summaries
                    || repository != null
                    || endpoint != null
                    || region != null
                    || keys.keyFile != null) {
                throw new UsageError(
                        "--copy-of adds a cluster to the repositories and keys that are configured",
                        "give only --cluster, --data-directory, and --port or --connection");
            }
            if (Files.notExists(file)) {
                throw new UsageError(
                        "--copy-of is for a host that is set up, and " + file + " does not exist",
                        "name its file with --config");
            }
            return copy.run(
                    context,
                    new CopySetup.Asked(
                            namedDirectory(context), connection, keys.existingRecoveryKey(context), typed()),
                    () -> mayGoOn(context));
        }
        if (adoption.adopt) {
            return adopt(context, file);
        }
        return Files.exists(file) ? goOn(context, file) : begin(context, file);
    }

    private OwnCommand typed() {
        return new OwnCommand(
                requireNonNull(spec).root().commandLine().getParseResult().originalArgs());
    }

    private ExitCode adopt(CommandContext context, Path file) {
        if (repository != null || endpoint != null || region != null || newSystem) {
            throw new UsageError(
                    "--adopt takes the repository that the server was restored from",
                    "leave out --repository, --endpoint, --region and --new-system");
        }
        if (summaries) {
            throw new UsageError("--adopt takes the settings that a backup has saved", "leave out --summaries");
        }
        LocalServer server = LocalServer.find(namedDirectory(context), connection);
        Path key = keys.existingRecoveryKey(context);
        Adoption.Answers answers =
                dryRun ? Adoption.Answers.DRY_RUN : yes ? Adoption.Answers.YES : Adoption.Answers.ASKED;
        return new Adoption(
                        context,
                        adoption,
                        answers,
                        AdoptionReader.read(context, file, server, key, keys.keyFile(context)))
                .run();
    }

    private ExitCode begin(CommandContext context, Path file) {
        if (newSystem) {
            throw new UsageError(
                    "--new-system is for a cluster that is set up, and " + file + " does not exist",
                    "name its file with --config");
        }
        if (repository == null) {
            throw new UsageError(
                    "setup needs to know where the backups go",
                    "`tidemark setup --repository /backup/tidemark`, or --repository s3://BUCKET/PREFIX. After a disaster recovery: `tidemark setup --adopt`");
        }
        RepositoryAddress address = address(context, repository);
        LocalServer server = LocalServer.find(namedDirectory(context), connection);
        NewInstallation installation = new NewInstallation(
                file,
                requireNonNullElse(context.options().cluster(), "main"),
                server,
                address,
                context.options().set(),
                System.getenv());
        if (summaries) {
            installation.useSummaries();
        }
        CommandContext first = SetupSteps.with(context, installation.text(), List.of());
        SetupSteps asked = new SetupSteps(first, server);
        installation.placeRepositoryKey(asked.keyServers(), keys.keyFile(context));
        String rehearsal = asked.proposeRehearsal(installation::setOfCluster);
        CommandContext drafted = SetupSteps.with(context, installation.text(), List.of());
        SetupSteps steps = steps(drafted, server);
        List<Path> directories = steps.directories();
        directories.forEach(WritablePlace::require);
        RecoveryKeySource recovery =
                keys.recoveryKey(drafted, installation, dryRun ? KeyChoices.Person.NOT_ASKED : KeyChoices.Person.ASKED);
        steps.printPlan(installation, recovery);
        SetupSteps.line(context, "rehearsal", rehearsal);
        boolean offers = !yes && Summaries.isUndecided(drafted) && steps.canSummarize();
        if (offers) {
            Summaries.offer(context, dryRun ? "add --summaries" : "answer \"" + Summaries.ANSWER + "\" in place of y");
        }
        if (offers && !dryRun) {
            summaries = await(Confirmation.at(context).ask("setup", QUESTION, UNDONE, Summaries.ANSWER));
        } else if (!mayGoOn(context)) {
            return ExitCode.DONE;
        }
        if (offers && summaries) {
            installation.useSummaries();
            steps(context, installation.text(), server).printSettings();
        }
        installation.makeKeys(recovery, drafted.site());
        InitReport made = steps.makeRepository(InitAdmission.Mode.REFUSE, Initialise.RecoveryKey.REQUIRED);
        installation.write(made.root());
        steps.printSheet(made);
        return steps(context, installation.text(), server).finish(SetupSteps.Backup.IF_NONE);
    }

    private SetupSteps steps(CommandContext context, EffectiveConfiguration.Text text, LocalServer server) {
        return steps(SetupSteps.with(context, text, List.of()), server);
    }

    /** Only the user's choice switches the summarizer on, and never the configuration alone: a restore may have switched it off. */
    private SetupSteps steps(CommandContext context, LocalServer server) {
        return summaries ? SetupSteps.summarizing(context, server) : new SetupSteps(context, server);
    }

    private @Nullable Path namedDirectory(CommandContext context) {
        return dataDirectory == null
                ? null
                : context.workingDirectory().resolve(dataDirectory).normalize();
    }

    private ExitCode goOn(CommandContext context, Path file) {
        CommandContext configured = SetupSteps.with(context, context.effective().file(), List.of());
        if (repository != null) {
            address(context, repository).requireIn(configured.effective(), file);
        }
        String name = context.options().cluster();
        ServerChoice choice = new ServerChoice(
                configured.site(), name, context.console()::remark, namedDirectory(context), connection);
        if (newSystem) {
            return replace(configured, choice);
        }
        return name == null || configured.configuration().clusters().containsKey(name)
                ? complete(configured, choice.configured(), context.options().set())
                : add(configured, name, choice.added());
    }

    /** The file is written after the repository is made, so a service never meets a cluster that has none. */
    private ExitCode add(CommandContext context, String name, LocalServer server) {
        ChangedConfiguration changed = ChangedConfiguration.adding(
                context.effective(), name, server, context.options().set());
        changed.requireWritable();
        SetupSteps steps = steps(context, changed.text(), server);
        steps.requireFreeToAdd();
        String rehearsal = steps.proposeRehearsal(changed::set);
        EarlierCluster earlier = new EarlierCluster(SetupSteps.with(context, changed.text(), List.of()));
        earlier.whyClosed().ifPresent(why -> {
            throw new KeysFailed(
                    why,
                    "if this server was restored from them, run "
                            + ShownCommand.of(
                                    "setup", "--adopt", "--cluster", name, "--data-directory", server.dataDirectory())
                            + ". " + earlier.otherWays(typed()));
        });
        steps.printChange(
                changed, "cluster " + name + " is added, with the same repository key and recovery key as the others");
        SetupSteps.line(context, "rehearsal", rehearsal);
        if (!mayGoOn(context)) {
            return ExitCode.DONE;
        }
        InitReport made = steps.makeRepository(InitAdmission.Mode.REFUSE, Initialise.RecoveryKey.WAIVED);
        changed.set("root", made.root());
        changed.write();
        steps.printSheet(made);
        return steps(context, changed.text(), server).finish(SetupSteps.Backup.IF_NONE);
    }

    private ExitCode replace(CommandContext context, ServerChoice choice) {
        String name = context.cluster().name();
        ChangedConfiguration changed = new ChangedConfiguration(
                context.effective(), name, context.options().set());
        LocalServer server = choice.successor(changed);
        changed.requireWritable();
        SetupSteps steps = steps(context, changed.text(), server);

        steps.printChange(
                changed,
                "this server replaces the old one of cluster " + name + "; keys, recovery sheet and old backups stay");
        if (!mayGoOn(context)) {
            return ExitCode.DONE;
        }
        steps.makeRepository(InitAdmission.Mode.ADMIT, Initialise.RecoveryKey.WAIVED);
        changed.write();
        return steps.finish(SetupSteps.Backup.ALWAYS);
    }

    /** Does what is still missing for a cluster, and leaves the configuration as it is, except for cipher suites. */
    private ExitCode complete(CommandContext configured, LocalServer server, List<String> given) {
        ChangedConfiguration changed = ChangedConfiguration.withCiphers(
                configured.effective(), configured.cluster().name(), given);
        changed.requireWritable();
        CommandContext context = SetupSteps.with(configured, changed.text(), List.of());
        for (EffectiveConfiguration.Line line :
                SetupSteps.with(configured, changed.text(), given).effective().lines()) {
            if (context.effective().lines().stream()
                            .noneMatch(saved -> saved.key().equals(line.key())
                                    && saved.value().equals(line.value()))
                    && line.origin().isOption()) {
                SetupSteps.line(
                        context,
                        "NOT SAVED",
                        ShownCommand.of("config", "set", line.key() + "=" + line.shown())
                                        .line() + "    # setup leaves an existing file as it is");
            }
        }
        SetupSteps steps = steps(context, server);
        boolean hasRepository = steps.hasRepository();
        if (hasRepository) {
            steps.requireKnownSystem();
        }
        boolean hasCiphers = !changed.changes().isEmpty();
        if (!hasRepository || steps.changesServer() || hasCiphers || dryRun) {
            if (hasCiphers) {
                steps.printChange(changed, "only these cipher suites are offered to the key server");
            } else {
                steps.printPlan(null, null);
            }
            if (!mayGoOn(context)) {
                return ExitCode.DONE;
            }
        }
        changed.write();
        if (hasCiphers && hasRepository) {
            steps.printSheetIsOld();
        }
        if (!hasRepository) {
            steps.printSheet(steps.makeRepository(InitAdmission.Mode.REFUSE, Initialise.RecoveryKey.REQUIRED));
        }
        return steps.finish(SetupSteps.Backup.IF_NONE);
    }

    private RepositoryAddress address(CommandContext context, String text) {
        RepositoryAddress address = RepositoryAddress.parse(text, context.workingDirectory());
        address = endpoint == null ? address : address.with("endpoint", endpoint);
        return region == null ? address : address.with("region", region);
    }

    private boolean mayGoOn(CommandContext context) {
        if (!yes && !dryRun) {
            awaitDone(Confirmation.at(context).ask("setup", QUESTION, UNDONE));
        }
        return !dryRun;
    }
}
