package io.tidemark.pipeline.cli.restore;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.OwnCommand;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.text.Amounts;
import io.tidemark.pipeline.cli.text.OptionText;
import io.tidemark.pipeline.rescue.scratch.ExportFile;
import io.tidemark.pipeline.rescue.scratch.ExportOutput;
import io.tidemark.pipeline.rescue.scratch.ExportStream;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say where {@code extract} writes. */
final class OutOptions {

    @Option(
            names = "--out",
            paramLabel = "FILE",
            description =
                    "The new file, which gets mode 0600; or - for a pipe into psql or pg_restore. Required, except for --undo --dry-run.")
    String out = "";

    @Option(
            names = "--allow-plaintext-file",
            description =
                    "Write the rows into a file even though pg_tde encrypts the cluster. The file is not encrypted. A pipe needs no option.")
    boolean allowPlaintext;

    void requireGiven() {
        if (out.isEmpty()) {
            throw new UsageError(
                    "Missing required option: '--out=FILE'", "name a new file, or give --out - and a pipe");
        }
    }

    /** Returns whether standard output may show values of encrypted rows to a person. */
    ExportOutput.Plaintext onScreen(CommandContext given) {
        return new ExportOutput.Plaintext(
                allowPlaintext || given.console().outIsPipe() || given.console().outIsTerminal(), null);
    }

    boolean isStream() {
        return out.equals("-");
    }

    /** @param instead the command that needs no file; null if there is none */
    ExportOutput output(CommandContext given, @Nullable String instead) {
        ExportOutput.Plaintext plaintext = new ExportOutput.Plaintext(
                allowPlaintext || (isStream() && given.console().outIsPipe()), instead);
        return isStream()
                ? new ExportStream(
                        given.console().out().verbatim(),
                        plaintext,
                        given.site().random())
                : new ExportFile(OptionText.path("--out", given.workingDirectory(), out), plaintext);
    }

    /**
     * Returns the typed command with a pipe into psql in place of the file; null if it cannot be shown.
     *
     * @param database null if it is not known
     */
    static @Nullable String pipe(
            CommandContext context, OwnCommand typed, @Nullable String database, UnaryOperator<String> psql) {
        return typed.canBeShown()
                ? typed.without("--json").offer(List.of(new OwnCommand.Option("--out", "-"))) + " | "
                        + psql.apply(
                                PsqlCommand.connection(context.cluster(), database == null ? "DATABASE" : database))
                : null;
    }

    /**
     * Returns the context for all text. That goes to standard error if standard output has the rows.
     *
     * @param pipe says how to lead them into a pipe
     */
    CommandContext besideTheRows(CommandContext context, ScratchOptions asked, String pipe) {
        if (!isStream()) {
            return context;
        }
        if (asked.json) {
            throw new UsageError("--json and --out - both need standard output", "name a file, or leave --json out");
        }
        if (context.console().outIsTerminal()) {
            throw new UsageError("--out - would write the rows to a terminal", pipe);
        }
        return context.with(context.console().besideData());
    }

    /** Returns the end of a report's first line. */
    static String place(@Nullable Path file, long bytes) {
        return Amounts.size(bytes) + (file == null ? " on standard output" : " in " + ShellWord.of(file));
    }
}
