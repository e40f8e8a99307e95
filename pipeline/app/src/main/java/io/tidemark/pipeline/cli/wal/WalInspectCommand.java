package io.tidemark.pipeline.cli.wal;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.text.OptionText;
import io.tidemark.pipeline.cli.text.TextTable;
import io.tidemark.pipeline.postgres.wal.RmgrId;
import io.tidemark.pipeline.postgres.wal.WalEnd;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.search.wal.LogSegment;
import io.tidemark.pipeline.search.wal.RecordFilter;
import io.tidemark.pipeline.search.wal.RecordStatistics;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code wal inspect}: shows the records of one segment. */
@Command(
        name = "inspect",
        description =
                "Shows the records of one WAL segment, from a repository or a file, with the names that pg_waldump uses. A record must "
                        + "meet all conditions. If a record is damaged, the records before it are shown, and the exit code is 4.",
        footer = {
            "tidemark wal inspect 00000001000000000000000A --xid 745",
            "tidemark wal inspect 00000001000000000000000A --manager Transaction --json",
            "tidemark wal inspect /var/lib/postgresql/17/main/pg_wal/00000001000000000000000B --statistics"
        })
final class WalInspectCommand implements Verb {
    private static final Pattern RELATION = Pattern.compile("([0-9]{1,10})/([0-9]{1,10})/([0-9]{1,10})");

    @Parameters(
            paramLabel = "SEGMENT",
            description = "The name of an archived segment, or the path of a file, with a slash in it.")
    String segment = "";

    @Option(names = "--repository", paramLabel = "NAME", description = "Only this repository; may be repeated.")
    List<String> chosen = List.of();

    @Option(
            names = "--system-identifier",
            paramLabel = "ID",
            description =
                    "The cluster's system identifier, if the repository holds several clusters, for example after pg_upgrade. Default: the newest that has the segment.")
    @Nullable
    String system;

    @Option(
            names = "--manager",
            paramLabel = "NAME",
            description = "Only records of this resource manager, such as Transaction or Heap; may be repeated.")
    List<String> managers = List.of();

    @Option(names = "--xid", paramLabel = "XID", description = "Only records of this transaction.")
    @Nullable
    Long xid;

    @Option(
            names = "--relation",
            paramLabel = "T/D/R",
            description = "Only changes of this relation: oids of tablespace and database, and its file's number.")
    @Nullable
    String relation;

    @Option(names = "--from", paramLabel = "LSN", description = "Only records that begin at or after this LSN.")
    @Nullable
    String from;

    @Option(names = "--to", paramLabel = "LSN", description = "Only records that begin before this LSN.")
    @Nullable
    String to;

    @Option(names = "--statistics", description = "Show the number and the size of the records of each kind.")
    boolean statistics;

    @Option(names = "--json", description = "Print one line of JSON for each record.")
    boolean json;

    @Override
    public ExitCode run(CommandContext context) {
        RecordFilter filter = new RecordFilter(
                managers.stream().map(WalInspectCommand::manager).collect(Collectors.toSet()),
                xid,
                relation == null ? null : relation(relation),
                from == null ? null : OptionText.parsed("--from", from, Lsn::parse),
                to == null ? null : OptionText.parsed("--to", to, Lsn::parse));
        if (segment.contains("/")) {
            return shown(
                    context,
                    LogSegment.ofFile(
                            context.workingDirectory().resolve(segment).normalize(), context.files()),
                    filter);
        }
        if (!WalSegmentName.isName(segment)) {
            throw new UsageError(
                    "'" + Printable.of(segment) + "' is not the name of a WAL segment, which has 24 hexadecimal digits",
                    "`tidemark info` lists them; the path of a file needs a slash: ./" + Printable.of(segment));
        }
        return WalCommand.operation(context, chosen, system)
                .read(WalSegmentName.parse(segment), found -> shown(context, found, filter));
    }

    private ExitCode shown(CommandContext context, LogSegment found, RecordFilter filter) {
        RecordStatistics sums = new RecordStatistics();
        Consumer<WalRecord> show = statistics ? sums::add : printing(context);
        Optional<WalEnd> early = found.read(record -> {
            if (filter.test(record)) {
                show.accept(record);
            }
        });
        if (statistics) {
            print(context, sums);
        }
        early.ifPresent(end -> tell(context, found, end));
        return ExitCode.DONE;
    }

    private Consumer<WalRecord> printing(CommandContext context) {
        if (json) {
            return record -> context.console().out().json(WalRecordText.json(record));
        }
        context.console().out().println(WalRecordText.heading());
        Output verbatim = context.console().verbatim().out();
        return record -> verbatim.println(WalRecordText.line(record));
    }

    private void print(CommandContext context, RecordStatistics sums) {
        if (json) {
            sums.lines().forEach(line -> context.console().out().json(line));
            return;
        }
        TextTable table = new TextTable("manager", "type", "records", "bytes", "of whole pages");
        sums.lines()
                .forEach(line -> table.row(
                        line.manager(),
                        line.type(),
                        Long.toString(line.records()),
                        Long.toString(line.bytes()),
                        Long.toString(line.imageBytes())));
        table.print(context.console().out());
    }

    private static void tell(CommandContext context, LogSegment found, WalEnd end) {
        switch (end.kind()) {
            case UNWRITTEN -> context.console().remark(found + " was written up to " + end.at());
            case INPUT ->
                context.console()
                        .remark("the record at " + end.at() + " continues in the next segment, which is missing");
            default -> {
                String message = found + " cannot be read further: " + end.why();
                throw end.recordsEnd().isValid()
                        ? new IntegrityFailed(message)
                        : new IntegrityFailed(
                                message, "if pg_tde encrypts it, decrypt it first with `tidemark tde decrypt-wal`");
            }
        }
    }

    private static RmgrId manager(String name) {
        return RmgrId.named(name)
                .orElseThrow(() -> new UsageError(
                        "no resource manager is called '" + Printable.of(name) + "'",
                        "one of " + String.join(", ", RmgrId.names()) + ", or custom with its number: custom140"));
    }

    private static RelFileLocator relation(String text) {
        Matcher parts = RELATION.matcher(text);
        if (!parts.matches()) {
            throw new UsageError(
                    "--relation '" + Printable.of(text) + "' is not of the form tablespace/database/file",
                    "such as 1663/5/16432: SELECT pg_catalog.pg_relation_filepath('orders') says the last two");
        }
        return OptionText.parsed(
                "--relation",
                text,
                all -> new RelFileLocator(
                        Long.parseLong(parts.group(1)),
                        Long.parseLong(parts.group(2)),
                        Long.parseLong(parts.group(3))));
    }
}
