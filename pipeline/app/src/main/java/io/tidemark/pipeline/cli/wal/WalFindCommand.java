package io.tidemark.pipeline.cli.wal;

import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.text.ErrorText;
import io.tidemark.pipeline.search.WalQueryOperation;
import io.tidemark.pipeline.search.find.LogQuery;
import java.time.ZoneId;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code wal find}: finds when something happened, and suggests the restore command for it. */
@Command(
        name = "find",
        description =
                "Finds in the archived WAL when something happened, and shows how to restore to that moment. Needs no server, and changes nothing on it. Without "
                        + "options, it shows the last commits, restore points and drops.",
        footer = {
            "tidemark wal find",
            "tidemark wal find --time \"yesterday 15:00\"          commits around a time",
            "tidemark wal find --dropped shop.orders               when was the table dropped?",
            "tidemark wal find --table shop.orders                 who deleted the rows?",
            "tidemark wal find --restore-point before-release",
            "tidemark wal find --xid 7412",
            "tidemark wal find --biggest --from 03:00 --to 04:00   who filled the disk?"
        })
final class WalFindCommand implements Verb {
    @Mixin
    WalFindOptions asked = new WalFindOptions();

    @Option(names = "--repository", paramLabel = "NAME", description = "Only this repository; may be repeated.")
    List<String> chosen = List.of();

    @Option(
            names = "--system-identifier",
            paramLabel = "ID",
            description =
                    "The cluster's system identifier, if the repository holds several clusters, for example after pg_upgrade. Default: the newest.")
    @Nullable
    String system;

    @Option(names = "--json", description = "Print one JSON object.")
    boolean json;

    @Override
    public ExitCode run(CommandContext context) {
        LogQuery query = asked.query(context.clock().withZone(ZoneId.systemDefault()));
        WalQueryOperation.Searched answer = WalCommand.operation(context, chosen, system)
                .find(query, failure -> context.console().err().println(ErrorText.of(failure)));
        WalFindText text = new WalFindText(answer, query, context.options(), ZoneId.systemDefault());
        if (json) {
            context.console().out().json(text.json());
        } else {
            text.print(context.console().out(), context.console().verbatim().out());
        }
        return ExitCode.DONE;
    }
}
