package io.tidemark.pipeline.cli.tde;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.repository.catalog.manifest.PageSpan;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.tools.tde.RelationCheck;
import io.tidemark.pipeline.tools.tde.RelationReport;
import io.tidemark.pipeline.tools.tde.RelationReport.Fault;
import io.tidemark.pipeline.tools.tde.RelationReport.Kind;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "checksums",
        description =
                "Verifies the checksum of every page of every relation in a stopped data directory or a copy, plain and"
                        + " encrypted ones. Names each file with bad pages and their block numbers, and each encrypted file that has no key. Exits with 4 if there are any, and with 5 if a key is missing.",
        footer = {"tidemark tde checksums $PGDATA", "tidemark tde checksums copy --pg-tde pg_tde --json"})
final class TdeChecksumsCommand implements Verb {
    private static final int MOST_SPANS = 10;

    @Parameters(paramLabel = "DATA_DIR", description = "The data directory; no server may run on it.")
    String directory = "";

    @Option(
            names = "--pg-tde",
            paramLabel = "DIR",
            description = "The keys, if not in the data directory's own pg_tde.")
    @Nullable
    String pgTde;

    @Mixin
    TdeKeysOption keys = new TdeKeysOption();

    @Option(names = "--json", description = "Print one JSON object.")
    boolean json;

    @Override
    public ExitCode run(CommandContext context) {
        keys.prepare(context);
        Path data = context.workingDirectory().resolve(directory).normalize();
        RelationCheck check =
                new RelationCheck(data, context.configuration().limits().workers(), context.files());
        RelationReport report = await(
                pgTde == null
                        ? check.run(keys.directory(context, data.resolve("pg_tde")))
                        : check.runWith(keys.directory(
                                context,
                                context.workingDirectory().resolve(pgTde).normalize())));
        if (json) {
            context.console().out().json(report);
        } else {
            print(context.console().out(), report);
        }
        return code(report);
    }

    private static ExitCode code(RelationReport report) {
        if (report.filesWithFaults() == 0) {
            return ExitCode.DONE;
        }
        return report.faults().stream().allMatch(fault -> fault.fault() == Kind.CLOSED)
                ? ExitCode.KEYS
                : ExitCode.INTEGRITY;
    }

    private static void print(Output out, RelationReport report) {
        report.faults().forEach(fault -> out.println(Printable.of(fault.file() + ": " + text(fault))));
        if (report.faults().size() < report.filesWithFaults()) {
            out.println("and " + (report.filesWithFaults() - report.faults().size()) + " more files");
        }
        if (!report.checksummed()) {
            out.println(
                    "not checksummed: this cluster has no data checksums, so only the headers of pages were checked");
        }
        out.println(report.files() + " files, " + report.encryptedFiles() + " of them encrypted, " + report.pages()
                + " pages: " + (report.filesWithFaults() == 0 ? "no fault" : "faults in " + report.filesWithFaults()));
    }

    private static String text(Fault fault) {
        return switch (fault.fault()) {
            case BAD_PAGES -> fault.badPages() + " bad of " + fault.pages() + " pages, blocks " + blocks(fault);
            case NO_KEY -> "none of its " + fault.pages() + " pages is a plain one, and pg_tde has no key for it";
            case PLAIN_UNDER_KEY ->
                "pg_tde has a key for it, but " + fault.badPages() + " of " + fault.pages()
                        + " pages are plain, blocks " + blocks(fault);
            case DAMAGED_KEY -> "none of its " + fault.pages() + " pages can be decrypted: " + fault.problem();
            case CUT -> "ends within a page";
            case CLOSED -> "encrypted, and not checked: " + fault.problem();
        };
    }

    private static String blocks(Fault fault) {
        return fault.blocks().stream()
                        .limit(MOST_SPANS)
                        .map(TdeChecksumsCommand::span)
                        .collect(Collectors.joining(", "))
                + (fault.blocks().size() > MOST_SPANS ? ", …" : "");
    }

    private static String span(PageSpan span) {
        return span.count() == 1
                ? Long.toString(span.firstPage())
                : span.firstPage() + "-" + (span.firstPage() + span.count() - 1);
    }
}
