package io.tidemark.pipeline.cli.tde;

import static io.tidemark.pipeline.control.Await.await;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.text.TextTable;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.engine.console.Printable;
import io.tidemark.pipeline.extras.tde.KeyReport;
import io.tidemark.pipeline.extras.tde.KeyReport.KeyFile;
import io.tidemark.pipeline.extras.tde.KeyReport.Provider;
import java.io.PrintStream;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import reactor.core.publisher.Mono;

@Command(
        name = "providers",
        description =
                "Lists the key providers in a pg_tde directory, with their options, and the principal keys that its files need from "
                        + "each. Ends with 5 if one of these is missing or wrong, and with 4 if a file is damaged.",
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
        return await(work(context));
    }

    private Mono<ExitCode> work(CommandContext context) {
        return report.tell(context, json ? (out, found) -> out.println(json(found)) : TdeProvidersCommand::print);
    }

    private static void print(PrintStream out, KeyReport report) {
        TextTable table = new TextTable("PROVIDER", "FOR", "TYPE", "OPTIONS", "KEYS IN USE");
        for (Provider provider : report.providers()) {
            table.row(
                    provider.description().name(),
                    provider.scope(),
                    provider.description().options().type().toString(),
                    options(provider).entrySet().stream()
                            .map(option -> option.getKey() + "=" + option.getValue())
                            .collect(Collectors.joining(" ")),
                    provider.keys().isEmpty() ? "none" : String.join(", ", provider.keys()));
        }
        table.print(out);
        report.files().stream()
                .map(KeyFile::why)
                .filter(why -> why != null)
                .map(why -> String.valueOf(why.getMessage()))
                .distinct()
                .forEach(why -> out.println(Printable.of(why)));
        report.damage().forEach(one -> out.println(Printable.of("damaged: " + one.getMessage())));
    }

    private static Map<String, String> options(Provider provider) {
        return new TreeMap<>(provider.description().options().fields());
    }

    private static JsonObject json(KeyReport report) {
        JsonObject json = new JsonObject();
        JsonArray providers = new JsonArray();
        for (Provider provider : report.providers()) {
            JsonObject line = new JsonObject();
            line.addProperty("id", provider.description().id());
            line.addProperty("name", provider.description().name());
            line.addProperty("scope", provider.scope());
            line.addProperty("type", provider.description().options().type().toString());
            JsonObject options = new JsonObject();
            options(provider).forEach(options::addProperty);
            line.add("options", options);
            JsonArray keys = new JsonArray();
            provider.keys().forEach(keys::add);
            line.add("keys", keys);
            providers.add(line);
        }
        json.add("providers", providers);
        return json;
    }
}
