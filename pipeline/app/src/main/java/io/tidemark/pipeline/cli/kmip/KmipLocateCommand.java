package io.tidemark.pipeline.cli.kmip;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.kmip.message.attribute.ObjectType;
import io.tidemark.kmip.message.attribute.State;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.text.TextTable;
import io.tidemark.pipeline.keys.kmip.KeyLookup;
import io.tidemark.pipeline.keys.kmip.KeyLookup.Criteria;
import io.tidemark.pipeline.keys.kmip.KeyLookup.Hits;
import io.tidemark.pipeline.keys.kmip.KmipService;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "locate",
        description =
                "Lists the keys that this client may see, with identifier, state, algorithm, length and name. Servers do not"
                        + " show keys of other owners. Exits with 5 if --name finds none.",
        footer = {"tidemark kmip locate", "tidemark kmip locate --name tidemark-prod --json"})
final class KmipLocateCommand implements Verb {
    private static final int MOST = 1000;

    @Mixin
    KmipServerOption server = new KmipServerOption();

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "Only keys with exactly this name. Only its first 250 bytes count, as with pg_tde.")
    @Nullable
    String name;

    @Option(
            names = "--state",
            paramLabel = "STATE",
            description =
                    "Only those in this state: pre-active (as pg_tde leaves its keys), active, deactivated, compromised, "
                            + "destroyed, destroyed-compromised.")
    @Nullable
    String state;

    @Option(
            names = "--type",
            paramLabel = "TYPE",
            description = "Only objects of this type: symmetric-key, secret-data, certificate, private-key and so on.")
    @Nullable
    String type;

    @Option(names = "--max", paramLabel = "N", description = "The maximum number of results, 1 to 1000 (default: 100).")
    int most = 100;

    @Option(names = "--json", description = "Print one JSON object.")
    boolean json;

    @Override
    public ExitCode run(CommandContext context) {
        if (most < 1 || most > MOST) {
            throw new UsageError("--max: expected 1 to " + MOST);
        }
        Criteria criteria = new Criteria(
                name,
                state == null ? null : KmipWords.parse("--state", State.values(), state),
                type == null ? null : KmipWords.parse("--type", ObjectType.values(), type),
                most);
        KmipService service = server.service(context);
        Hits hits = await(new KeyLookup(service).locate(criteria));
        Report report = new Report(
                service.provider(),
                hits.entries().stream().map(KmipKey::of).toList(),
                hits.completeness() == Hits.Completeness.PERHAPS_MORE,
                hits.ours());
        if (json) {
            context.console().out().json(report);
        } else {
            print(context.console().out(), report);
        }
        return name != null && hits.entries().isEmpty() ? ExitCode.KEYS : ExitCode.DONE;
    }

    private record Report(String provider, List<KmipKey> keys, boolean perhapsMore, String askedAs) {}

    private static void print(Output out, Report report) {
        if (report.keys().isEmpty()) {
            out.println("no key was found that belongs to " + report.askedAs());
            out.println("servers do not show keys of another owner: was the key made with this certificate?");
            return;
        }
        TextTable table = new TextTable("IDENTIFIER", "STATE", "KEY", "NAME");
        for (KmipKey key : report.keys()) {
            String kind = key.type() == null || key.type() == ObjectType.SYMMETRIC_KEY
                    ? key.cipher()
                    : KmipWords.of(key.type());
            table.row(key.shownId(), KmipWords.of(key.state()), kind, key.allNames());
        }
        table.print(out);
        if (report.perhapsMore()) {
            out.println(report.keys().size() + ", as many as were asked for: there may be more (--max)");
        }
    }
}
