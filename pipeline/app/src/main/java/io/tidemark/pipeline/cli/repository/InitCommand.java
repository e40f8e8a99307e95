package io.tidemark.pipeline.cli.repository;

import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.keyset.KeyFile;
import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.check.CheckOperation;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.keys.KeysCommand;
import io.tidemark.pipeline.cli.keys.KeysStatusCommand;
import io.tidemark.pipeline.cli.keys.RecoverySheet;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.FileKeyProvider;
import io.tidemark.pipeline.maintenance.init.InitAdmission;
import io.tidemark.pipeline.maintenance.init.InitOperation;
import io.tidemark.pipeline.maintenance.init.InitReport;
import io.tidemark.pipeline.maintenance.init.Initialise.RecoveryKey;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.workflow.keys.KeysOperation;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code init}: creates the cluster's root in each repository, and prints the recovery sheet. */
@Command(
        name = "init",
        header = "Creates the repositories of a configuration, and prints the recovery sheet.",
        description =
                "Initializes each repository for a cluster: it tests the store, and writes the marker and the keyset. If you"
                        + " run it again, it adds only what is missing. Prints the recovery sheet.",
        footer = {
            "tidemark init --cluster main",
            "tidemark init --dry-run              shows what it would create",
            "tidemark init --create-keys          first creates Tidemark's key in Vault",
            "tidemark init --json                 the same for scripts: .setting is what --set takes",
            "tidemark init --new-system           after pg_upgrade: accepts the new system identifier"
        })
public final class InitCommand implements Verb {
    @Option(
            names = "--without-recovery-key",
            description = "Continue without a recovery key: if the repository keys are lost, so is every backup.")
    boolean withoutRecoveryKey;

    @Option(
            names = "--create-keys",
            description = "Create the keys that keys.recipients names and that their servers do not have yet.")
    boolean createKeys;

    @Option(
            names = "--new-system",
            description = "Accept the data directory's system as production, after pg_upgrade or its rollback.")
    boolean newSystem;

    @Option(
            names = "--new-root",
            description =
                    "Create the repository even if its file system seems not to be mounted, or if an earlier repository has"
                            + " disappeared from there.")
    boolean newRoot;

    @Option(names = "--json", description = "Print one JSON object.")
    boolean json;

    @Option(names = "--dry-run", description = "Show what would be created, and change nothing.")
    boolean dryRun;

    @Override
    public ExitCode run(CommandContext context) {
        InitOperation init = new InitOperation(context.site(), context.cluster());
        Output out = context.console().out();
        if (!newRoot) {
            init.requirePlaces();
        }
        if (dryRun) {
            init.plan(line -> out.println(Printable.of(line)));
            return ExitCode.DONE;
        }
        InitReport report = init.run(
                newSystem ? InitAdmission.Mode.ADMIT : InitAdmission.Mode.REFUSE,
                withoutRecoveryKey ? RecoveryKey.WAIVED : RecoveryKey.REQUIRED,
                () -> {
                    if (createKeys) {
                        KeysCommand.createMissingKeys(context);
                    }
                    warnOfWeakKeyFiles(context);
                });
        warnOfLifecycle(context, init);
        if (json) {
            out.json(RecoverySheet.json(report));
            // A script that runs init again has put nothing into the safe.
            if (report.repositories().stream().allMatch(one -> one.outcome() == InitReport.Outcome.CREATED)) {
                RecoverySheet.record(report, context);
            }
        } else {
            RecoverySheet.print(report, context);
            RecoverySheet.rootLines(report).forEach(out::println);
        }
        for (RepositorySettings repository : context.configuration().repositories(List.of())) {
            if (repository.place() instanceof RepositoryPlace.Cloud cloud) {
                context.console()
                        .err()
                        .println("tidemark: note: repository \"" + repository.name() + "\": " + cloud.limits());
            }
        }
        KeysStatusCommand.warnOf(new KeysOperation(context.site(), context.cluster()).ends(), context);
        init.othersThatLackOne()
                .forEach(text -> context.console().err().println(Printable.of("tidemark: warning: " + text)));
        return ExitCode.DONE;
    }

    /** Warns of a key file that is weaker than its owner thinks, because before a repository exists the key is easy to change. */
    private static void warnOfWeakKeyFiles(CommandContext context) {
        for (var wanted : context.site().keys().wanted()) {
            if (wanted.provider() instanceof FileKeyProvider) {
                // An unreadable key is reported when it is used.
                try (FetchedKey key = awaitOptional(
                                wanted.provider().fetch(wanted.key()).onErrorComplete())
                        .orElse(null)) {
                    if (key != null && KeyFile.isOfDigits(key.bytes())) {
                        context.console()
                                .err()
                                .println("tidemark: warning: the key file of provider \""
                                        + wanted.provider().name() + "\" " + KeyFile.OF_DIGITS);
                    }
                }
            }
        }
    }

    public static void warnOfLifecycle(CommandContext context, InitOperation init) {
        CheckOperation.lifecycleWarnings(init.site(), init.cluster())
                .forEach(rule -> context.console()
                        .err()
                        .println(Printable.of("tidemark: warning: " + rule.text() + "; " + rule.hint())));
    }
}
