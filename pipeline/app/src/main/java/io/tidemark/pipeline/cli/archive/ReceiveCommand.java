package io.tidemark.pipeline.cli.archive;

import io.tidemark.pipeline.archive.receive.Heartbeat;
import io.tidemark.pipeline.archive.receive.ReceiveOperation;
import io.tidemark.pipeline.archive.receive.Receiver;
import io.tidemark.pipeline.base.config.ReceiveRules;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.postgres.ReplicationSlot;
import io.tidemark.pipeline.runtime.report.Printable;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code receive}: streams WAL until it is stopped. */
@Command(
        name = "receive",
        header = "Streams WAL, for an RPO of a second or of zero.",
        description =
                "Streams WAL from the primary into the required repositories, so that a lost server costs about a second of commits"
                        + " instead of a whole segment. It runs until it is stopped, follows restarts and promotions, and adds to archive_command, which must stay.",
        footer = {"tidemark receive", "tidemark receive --synchronous    with synchronous_standby_names = 'tidemark'"})
public final class ReceiveCommand implements Verb {
    @Option(
            names = "--slot",
            paramLabel = "NAME",
            description =
                    "The replication slot, which is created if it is missing. Default: cluster.<name>.receive.slot, or tidemark.")
    @Nullable
    String slot;

    @Option(
            names = "--synchronous",
            description =
                    "Store WAL at once, as a synchronous standby that is named like the slot. No commit is lost then, but commits wait while the receiver or a store is down.")
    boolean synchronous;

    @Option(
            names = "--heartbeat-file",
            paramLabel = "FILE",
            description = "Touch this file every 5 seconds unless the receiver hangs, for a liveness probe.")
    @Nullable
    Path heartbeatFile;

    @Override
    public String whatIsLeft() {
        return ": the replication slot stays, and keeps WAL on the server until the receiver runs again";
    }

    @Override
    public ExitCode run(CommandContext context) {
        if (slot != null && !slot.matches(ReplicationSlot.NAME)) {
            throw new UsageError(
                    "--slot '" + Printable.of(slot) + "' is not the name of a replication slot",
                    "use up to 63 lower-case letters, digits and underscores");
        }
        ReceiveRules configured = context.cluster().receive();
        ReceiveRules rules = configured.with(
                slot == null ? configured.slot() : slot,
                synchronous ? ReceiveRules.Commits.WAIT : configured.commits());
        try (Heartbeat heartbeat = new Heartbeat(context.files())) {
            if (heartbeatFile != null) {
                heartbeat.showIn(context.workingDirectory().resolve(heartbeatFile));
            }
            new ReceiveOperation(context.site(), context.cluster(), rules).run(Receiver.Refusal.ENDS_IT, heartbeat);
        }
        return ExitCode.DONE;
    }
}
