package io.tidemark.pipeline.cli.tde;

import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.text.TextTable;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.tools.tde.KeyReport;
import io.tidemark.pipeline.tools.tde.KeyReport.Provider;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "providers",
        description =
                "Lists the key providers in a pg_tde directory, with their options, and the principal keys that its files need"
                        + " from each. Exits with 5 if one of these is missing or wrong, and with 4 if a file is damaged.",
        footer = {
            "tidemark tde providers $PGDATA/pg_tde",
            "tidemark tde providers pg_tde --key-provider vault=ours --json"
        })
final class TdeProvidersCommand implements Verb {
    @Mixin
    TdeReportOptions report = new TdeReportOptions();

    @Option(names = "--json", description = "Print one JSON object.")
    boolean json;

    @Override
    public ExitCode run(CommandContext context) {
        return report.tell(
                context,
                json ? (out, found) -> out.json(Map.of("providers", found.providers())) : TdeProvidersCommand::print);
    }

    private static void print(Output out, KeyReport report) {
        TextTable table = new TextTable("PROVIDER", "FOR", "TYPE", "OPTIONS", "KEYS IN USE");
        for (Provider provider : report.providers()) {
            table.row(
                    provider.name(),
                    provider.scope(),
                    provider.type(),
                    provider.options().entrySet().stream()
                            .map(option -> option.getKey() + "=" + option.getValue())
                            .collect(Collectors.joining(" ")),
                    provider.keys().isEmpty() ? "none" : String.join(", ", provider.keys()));
        }
        table.print(out);
        report.files().stream()
                .map(file -> file.principalKey().problem())
                .filter(Objects::nonNull)
                .distinct()
                .forEach(why -> out.println(Printable.of(why)));
        report.damage().forEach(one -> out.println(Printable.of("damaged: " + one.getMessage())));
    }
}
