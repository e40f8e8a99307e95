package io.tidemark.pipeline.cli.tde;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.text.TextTable;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.tools.tde.KeyReport;
import io.tidemark.pipeline.tools.tde.KeyReport.KeyFile;
import io.tidemark.pipeline.tools.tde.KeyReport.Range;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "keys",
        description =
                "Lists the key files of a pg_tde directory: which principal key decrypts each, whether it can be fetched, what"
                        + " its check value is, how many relations have a key, and which WAL is encrypted. Shows no key. Exits with 5 if"
                        + " a principal key is missing or wrong, and with 4 if a file is damaged.",
        footer = {"tidemark tde keys $PGDATA/pg_tde", "tidemark tde keys pg_tde --keyring keyring.per --json"})
final class TdeKeysCommand implements Verb {
    @Mixin
    TdeReportOptions report = new TdeReportOptions();

    @Option(names = "--json", description = "Print one JSON object, which also lists the relations.")
    boolean json;

    @Override
    public ExitCode run(CommandContext context) {
        return report.tell(context, json ? (out, found) -> out.json(found) : TdeKeysCommand::print);
    }

    private static void print(Output out, KeyReport report) {
        TextTable files = new TextTable("FILE", "FOR", "PRINCIPAL KEY", "PROVIDER", "CHECK VALUE", "HOLDS");
        Map<String, String> closed = new LinkedHashMap<>();
        for (KeyFile file : report.files()) {
            KeyReport.Principal key = file.principalKey();
            files.row(
                    file.file(),
                    (file.dropped() ? "dropped " : "") + file.scope(),
                    key.name(),
                    key.provider() + (key.type().isEmpty() ? "" : " (" + key.type() + ")"),
                    Objects.toString(key.checkValue(), file.dropped() ? "not needed" : "none"),
                    holds(report, file));
            if (key.problem() != null) {
                closed.merge(key.problem(), file.file(), (one, other) -> one + ", " + other);
            }
        }
        files.print(out);
        closed.forEach((why, names) -> out.println(Printable.of("not decrypted: " + names + ": " + why)));
        report.damage().forEach(one -> out.println(Printable.of("damaged: " + one.getMessage())));
        if (!report.ranges().isEmpty()) {
            out.println();
            TextTable ranges = new TextTable("WAL FROM", "IS");
            for (Range range : report.ranges()) {
                ranges.row(
                        range.start() == null || range.timeline() == null
                                ? "nowhere yet"
                                : new WalLocation(TimelineId.of(range.timeline()), range.start()).toString(),
                        state(range));
            }
            ranges.print(out);
        }
    }

    private static String holds(KeyReport report, KeyFile file) {
        return file.file().equals("wal_keys")
                ? report.ranges().size() + " ranges of WAL"
                : Plural.of(file.relations().size(), "relation");
    }

    private static String state(Range range) {
        return switch (range.type()) {
            case ENCRYPTED -> "encrypted, " + range.cipher();
            case PLAIN -> "plain";
            case INVALID -> "replaced by the next one";
        };
    }
}
