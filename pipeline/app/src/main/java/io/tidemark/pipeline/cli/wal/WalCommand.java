package io.tidemark.pipeline.cli.wal;

import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.text.OptionText;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.search.WalQueryOperation;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

@Command(
        name = "wal",
        header = "Finds events in archived WAL, lists gaps, and shows records.",
        description =
                "Finds events in the archived WAL, lists missing segments, shows records, and decrypts segments that were"
                        + " stored while pg_tde's key was not available.",
        subcommands = {
            WalFindCommand.class,
            WalGapsCommand.class,
            WalInspectCommand.class,
            WalConvertCommand.class,
            WalGiveUpCommand.class
        })
public final class WalCommand {
    /** Returns the operation for the options {@code --repository} and {@code --system-identifier}, which the subcommands share. */
    static WalQueryOperation operation(CommandContext context, List<String> chosen, @Nullable String system) {
        SystemIdentifier wanted =
                system == null ? null : OptionText.parsed("--system-identifier", system, SystemIdentifier::parse);
        return new WalQueryOperation(
                context.site(), context.cluster(), context.configuration().repositories(chosen), wanted);
    }
}
