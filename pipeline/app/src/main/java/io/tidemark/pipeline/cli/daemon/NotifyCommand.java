package io.tidemark.pipeline.cli.daemon;

import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Console.Weight;
import io.tidemark.pipeline.cli.text.ErrorText;
import io.tidemark.pipeline.daemon.notify.Destinations;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code notify}: tries the receivers of the service's notifications. */
@Command(
        name = "notify",
        header = "Tests the messages that the service sends when something fails.",
        description = "Tests the webhook and the program to which the service reports problems.",
        subcommands = NotifyCommand.Test.class)
public final class NotifyCommand {
    /** The command {@code notify test}. One receiver that fails does not keep the others from being tried. */
    @Command(
            name = "test",
            description =
                    "Sends a test message to notify.webhook and notify.program, and waits until each has accepted it.",
            footer = {"tidemark notify test", "tidemark notify test --heartbeat"})
    static final class Test implements Verb {
        @Option(
                names = "--heartbeat",
                description = "Call notify.heartbeat instead. Its monitor takes that for a good backup.")
        boolean heartbeat;

        @Override
        public ExitCode run(CommandContext context) {
            Destinations destinations = new Destinations(context.site());
            Map<String, Runnable> tests =
                    heartbeat ? Map.of("notify.heartbeat", destinations::beat) : destinations.tests();
            if (tests.isEmpty()) {
                throw new UsageError(
                        "neither notify.webhook nor notify.program is configured",
                        "docs/operate/notifications.md says how to set them; --heartbeat tests notify.heartbeat");
            }
            ExitCode code = ExitCode.DONE;
            for (Map.Entry<String, Runnable> test : tests.entrySet()) {
                try {
                    test.getValue().run();
                    context.console().report(Weight.GOOD).println(test.getKey() + ": accepted");
                } catch (TidemarkException failure) {
                    context.console().err().println(ErrorText.of(failure));
                    code = code == ExitCode.DONE ? ExitCode.of(failure) : code;
                }
            }
            return code;
        }
    }
}
