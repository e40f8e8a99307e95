package io.tidemark.pipeline.cli.tde;

import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.tools.tde.KeyReport;
import java.util.function.BiConsumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The parameters and exit codes of commands that report on a {@code pg_tde} directory. */
final class TdeReportOptions {
    @Parameters(paramLabel = "PG_TDE_DIR", description = "The pg_tde directory of a server, or a copy of it.")
    String directory = "";

    @Mixin
    TdeKeysOption keys = new TdeKeysOption();

    /** @param teller prints the report */
    ExitCode tell(CommandContext context, BiConsumer<Output, KeyReport> teller) {
        KeyReport report = keys.directory(
                        context, context.workingDirectory().resolve(directory).normalize())
                .report();
        teller.accept(context.console().out(), report);

        if (report.damage().isEmpty()) {
            return report.allOpened() ? ExitCode.DONE : ExitCode.KEYS;
        }
        return report.damage().stream().anyMatch(one -> one.kind() == FailureKind.INTEGRITY)
                ? ExitCode.INTEGRITY
                : ExitCode.NOT_IN_THIS_VERSION;
    }
}
