package io.tidemark.pipeline.cli.keys;

import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.runtime.report.Printable;
import picocli.CommandLine.Command;

/** The command {@code keys}: everything about the keyset of a cluster. */
@Command(
        name = "keys",
        header = "Shows and rotates repository keys, and makes a recovery key.",
        description =
                "Manages the keys that encrypt a cluster's repositories: recipients, rotation, old generations and the"
                        + " recovery key. Also shows which of pg_tde's keys are still needed.",
        subcommands = {
            KeysStatusCommand.class,
            KeysRotateCommand.class,
            KeysRecipientsCommand.class,
            KeysMoveCommand.class,
            KeysPruneCommand.class,
            KeysRecoveryKeyCommand.class,
            KeysAuditCommand.class
        })
public final class KeysCommand {
    /**
     * Creates the keys that {@code keys.recipients} names and that their servers do not have yet. Each one is reported on standard
     * error, because it exists from then on, even if the command fails later.
     */
    public static void createMissingKeys(CommandContext context) {
        context.site()
                .keys()
                .create(made -> context.console()
                        .err()
                        .println("made " + Printable.of(made.key().described()) + " at provider \""
                                + made.provider().name() + "\""));
    }
}
