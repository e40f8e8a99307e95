package io.tidemark.pipeline.cli.restore;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.restore.HistoryText.Listed;
import io.tidemark.pipeline.cli.text.OptionText;
import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import io.tidemark.pipeline.restore.RestoreSources;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.time.TimeReader;
import io.tidemark.pipeline.search.before.UndonePeriod;
import io.tidemark.pipeline.search.before.UndoneStatement;
import io.tidemark.pipeline.search.find.TimeWindow;
import io.tidemark.pipeline.server.start.ServerProcess;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which {@code extract --undo} takes a period, and the list of its transactions. */
final class PeriodOptions {

    @Option(
            names = "--from",
            paramLabel = "T",
            description =
                    "With --undo and --table: reverse all transactions on these tables that were committed from this time on.")
    @Nullable
    String from;

    @Option(names = "--to", paramLabel = "T", description = "The end of that period.")
    @Nullable
    String to;

    @Option(
            names = "--leave-out",
            paramLabel = "XID",
            split = ",",
            description = "Transactions of the period that stay; may be repeated.")
    List<String> leftOut = List.of();

    boolean isAsked() {
        return from != null || to != null || !leftOut.isEmpty();
    }

    UndonePeriod.Found find(
            CommandContext context,
            ScratchOptions asked,
            UndoOptions.Wanted wanted,
            RestoreSources sources,
            RestoreRequest request) {
        if (from == null && to == null) {
            throw new UsageError(
                    "--leave-out is only for a period", "give --from, --to and --table instead of --xid or --before");
        }
        if (from == null || to == null || wanted.tables().isEmpty()) {
            throw new UsageError(
                    "the undo of a period needs --from, --to and --table",
                    "for example --undo --table shop.orders --from 02:00 --to 02:10");
        }
        if (asked.target.before != null
                || asked.target.latest
                || !(request.goal().target() instanceof RecoveryTarget.Latest)) {
            throw new UsageError("a period has no other target", "give either --from and --to, or --before or --xid");
        }
        TimeReader times = ScratchOptions.times(context);
        Instant begin = times.read(from);
        Instant end = times.read(to);
        if (end.isBefore(begin)) {
            throw new UsageError("--to " + TargetTime.print(end, ZoneId.systemDefault()) + " is before --from "
                    + TargetTime.print(begin, ZoneId.systemDefault()));
        }
        ServerProcess.requireUnprivileged();

        return sources.period(
                request,
                new UndonePeriod(
                        wanted.tables().stream()
                                .map(table -> wanted.databases().isEmpty()
                                        ? table
                                        : table.in(wanted.databases().get(0)))
                                .toList(),
                        new TimeWindow(begin, end),
                        xids()),
                UndoneStatement.Reach.SERVER);
    }

    /** The WAL has an ID without its epoch. */
    private Set<Long> xids() {
        return leftOut.stream()
                .map(text -> OptionText.parsed(
                        "--leave-out", text, xid -> Long.parseUnsignedLong(xid.strip()) & 0xFFFF_FFFFL))
                .collect(Collectors.toSet());
    }

    List<Listed> listed(UndonePeriod.Found found) {
        Set<Long> staying = xids();
        return found.listed().stream()
                .map(one -> Listed.of(one.xid(), one.time(), one.lsn(), one.tables(), one.ddl()))
                .map(one -> staying.contains(one.xid()) ? one.staying() : one)
                .toList();
    }
}
