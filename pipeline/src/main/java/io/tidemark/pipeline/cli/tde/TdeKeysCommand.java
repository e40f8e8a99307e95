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
import io.tidemark.pipeline.extras.tde.KeyReport.Range;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import reactor.core.publisher.Mono;

@Command(
        name = "keys",
        description =
                "Lists the key files of a pg_tde directory: which principal key opens each, whether it can be fetched, what its check value "
                        + "is, how many relations have a key, and which WAL is encrypted. Shows no key. Ends with 5 if a "
                        + "principal key is missing or wrong, and with 4 if a file is damaged.",
        footer = {"tidemark tde keys $PGDATA/pg_tde", "tidemark tde keys pg_tde --keyring keyring.per --json"})
final class TdeKeysCommand implements Verb {
    @Mixin
    TdeReportOptions report = new TdeReportOptions();

    @Option(names = "--json", description = "Print one JSON object, which also lists the relations.")
    boolean json;

    @Override
    public ExitCode run(CommandContext context) {
        return await(work(context));
    }

    private Mono<ExitCode> work(CommandContext context) {
        return report.tell(context, json ? (out, found) -> out.println(json(found)) : TdeKeysCommand::print);
    }

    private static void print(PrintStream out, KeyReport report) {
        TextTable files = new TextTable("FILE", "FOR", "PRINCIPAL KEY", "PROVIDER", "CHECK VALUE", "HOLDS");
        for (KeyFile file : report.files()) {
            files.row(
                    file.name(),
                    file.scope(),
                    file.key(),
                    file.provider() + (file.type().isEmpty() ? "" : " (" + file.type() + ")"),
                    file.check() == null ? "none" : file.check().hex(),
                    holds(report, file));
        }
        files.print(out);
        Map<String, String> closed = new LinkedHashMap<>();
        for (KeyFile file : report.files()) {
            if (file.why() != null) {
                closed.merge(String.valueOf(file.why().getMessage()), file.name(), (one, other) -> one + ", " + other);
            }
        }
        closed.forEach((why, names) -> out.println(Printable.of("stay closed: " + names + ": " + why)));
        report.damage().forEach(one -> out.println(Printable.of("damaged: " + one.getMessage())));
        if (!report.ranges().isEmpty()) {
            out.println();
            TextTable ranges = new TextTable("WAL FROM", "IS");
            for (Range range : report.ranges()) {
                ranges.row(range.start() == null ? "nowhere yet" : range.start().toString(), state(range));
            }
            ranges.print(out);
        }
    }

    private static String holds(KeyReport report, KeyFile file) {
        return file.name().equals("wal_keys")
                ? report.ranges().size() + " ranges of WAL"
                : file.relations().size() + " relations";
    }

    private static String state(Range range) {
        return switch (range.kind()) {
            case ENCRYPTED -> "encrypted, " + range.cipher();
            case PLAIN -> "plain";
            case INVALID -> "replaced by the next one";
        };
    }

    private static JsonObject json(KeyReport report) {
        JsonObject json = new JsonObject();
        JsonArray files = new JsonArray();
        report.files().forEach(file -> files.add(json(file)));
        json.add("files", files);
        JsonArray ranges = new JsonArray();
        for (Range range : report.ranges()) {
            JsonObject line = new JsonObject();
            line.addProperty("type", range.kind().name().toLowerCase(Locale.ROOT));
            line.addProperty("cipher", range.cipher().toString());
            line.addProperty(
                    "timeline",
                    range.start() == null ? null : range.start().timeline().number());
            line.addProperty(
                    "start", range.start() == null ? null : range.start().lsn().toString());
            line.addProperty("fingerprint", range.fingerprint());
            ranges.add(line);
        }
        json.add("ranges", ranges);
        JsonArray damage = new JsonArray();
        report.damage().forEach(one -> damage.add(one.getMessage()));
        json.add("damage", damage);
        return json;
    }

    private static JsonObject json(KeyFile file) {
        JsonObject json = new JsonObject();
        json.addProperty("file", file.name());
        json.addProperty("version", file.version().toString());
        json.addProperty("scope", file.scope());
        JsonObject principal = new JsonObject();
        principal.addProperty("name", file.key());
        principal.addProperty("provider", file.provider());
        principal.addProperty("type", file.type());
        principal.addProperty("created", file.created().toString());
        principal.addProperty(
                "checkValue", file.check() == null ? null : file.check().hex());
        principal.addProperty("problem", file.why() == null ? null : file.why().getMessage());
        json.add("principalKey", principal);
        JsonArray relations = new JsonArray();
        file.relations().forEach(relation -> {
            JsonObject line = new JsonObject();
            line.addProperty("tablespace", relation.tablespace());
            line.addProperty("relation", relation.number());
            line.addProperty("cipher", relation.cipher().toString());
            line.addProperty("fingerprint", relation.fingerprint());
            relations.add(line);
        });
        json.add("relations", relations);
        return json;
    }
}
