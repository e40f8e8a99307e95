package io.tidemark.pipeline.cli.keys;

import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.maintenance.init.Initialise.RecoveryKey;
import io.tidemark.pipeline.workflow.keys.KeysOperation;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code keys rotate}: makes a new sealing key for everything that is archived from now on. */
@Command(
        name = "rotate",
        description =
                "Creates a new encryption key for the cluster's repositories, and encrypts it for the configured recipients."
                        + " Old keys are kept, because older backups and WAL need them.",
        footer = "tidemark keys rotate --cluster main")
final class KeysRotateCommand implements Verb {
    @Option(
            names = "--without-recovery-key",
            description = "Continue even if the new generation loses its recovery key.")
    boolean withoutRecoveryKey;

    @Option(
            names = "--create-keys",
            description = "Create the keys that keys.recipients names and that their servers do not have yet.")
    boolean createKeys;

    @Option(names = "--json", description = "Print one JSON object.")
    boolean json;

    @Override
    public ExitCode run(CommandContext context) {
        KeysOperation keys = new KeysOperation(context.site(), context.cluster());
        if (createKeys) {
            KeysCommand.createMissingKeys(context);
        }
        return RotationText.tell(
                context.console(), json, keys.rotate(withoutRecoveryKey ? RecoveryKey.WAIVED : RecoveryKey.REQUIRED));
    }
}
