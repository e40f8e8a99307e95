package io.tidemark.pipeline.cli.repository;

import io.tidemark.pipeline.check.sheet.SheetOperation;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.keys.RecoverySheet;
import picocli.CommandLine.Command;

/** The command {@code sheet}. */
@Command(
        name = "sheet",
        header = "Prints the recovery sheet again.",
        description =
                "Prints the recovery sheet for today's repositories and keys. check warns when that sheet no longer fits.",
        footer = {"tidemark sheet > sheet.txt"})
public final class SheetCommand implements Verb {
    @Override
    public ExitCode run(CommandContext context) {
        RecoverySheet.print(new SheetOperation(context.site(), context.cluster()).facts(), context);
        return ExitCode.DONE;
    }
}
