package io.tidemark.pipeline.cli.wal;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.cli.console.GlobalOptions;
import io.tidemark.pipeline.postgres.wal.RowChange;
import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.search.before.UndoneStatement;
import io.tidemark.pipeline.search.find.LogEvent;
import io.tidemark.pipeline.search.find.LogQuery;
import io.tidemark.pipeline.search.find.TableChange;
import io.tidemark.pipeline.search.find.WrittenTransaction;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A restore command that {@code wal find} suggests for what it found.
 *
 * @param brings what the command does, for example "to restore to …"
 * @param command the command, with DIR in place of the new data directory
 */
record RestoreAdvice(String brings, String command) {

    /** What {@code wal find} found, and the global options that the suggested command must repeat. */
    private record Finding(LogQuery.Found found, GlobalOptions options, ZoneId here) {}

    static List<RestoreAdvice> of(LogQuery query, LogQuery.Found found, GlobalOptions options, ZoneId here) {
        Finding finding = new Finding(found, options, here);
        if (found.isNothing()) {
            return List.of();
        }
        if (query instanceof LogQuery.AroundTime around) {
            return around(around.time(), finding);
        }
        if (!found.changes().isEmpty()) {
            return changes(found.changes(), options);
        }
        if (!found.transactions().isEmpty()) {
            return found.transactions().size() > 1
                    ? List.of()
                    : transaction(found.transactions().get(0), options);
        }
        return events(query, finding);
    }

    /** Suggests one restore for the newest event of each kind. */
    private static List<RestoreAdvice> events(LogQuery query, Finding finding) {
        List<RestoreAdvice> advice = new ArrayList<>();
        LogEvent loss = null;
        LogEvent point = null;
        LogEvent commit = null;
        for (LogEvent event : finding.found().events()) {
            loss = event.kind().isLoss() ? event : loss;
            point = event.kind() == LogEvent.Kind.RESTORE_POINT ? event : point;
            commit = event.kind() == LogEvent.Kind.COMMIT ? event : commit;
        }
        if (loss != null) {
            advice.add(before(loss, query.end(), finding.options()));
        }
        if (point != null) {
            advice.add(point(point, query, finding));
        }
        if (commit != null) {
            advice.add(latest(finding.options()));
        }
        return advice;
    }

    private static List<RestoreAdvice> around(Instant time, Finding finding) {
        List<LogEvent> commits = finding.found().events();
        LogEvent before = null;
        for (LogEvent commit : commits) {
            before = commit.time().isAfter(time) ? before : commit;
        }
        if (before == null) {
            return List.of();
        }
        return List.of(
                before.equals(commits.get(commits.size() - 1))
                        ? latest(finding.options())
                        : new RestoreAdvice(
                                "to restore to " + TargetTime.in(time, finding.here()),
                                command(
                                        finding.options(),
                                        before.along(),
                                        "--time",
                                        TargetTime.setting(time).replace("\"", ""))));
    }

    /** Suggests a restore to just before the largest DELETE, and one for the largest UPDATE. Of equally large ones, none is offered. */
    private static List<RestoreAdvice> changes(List<TableChange> changes, GlobalOptions options) {
        List<RestoreAdvice> advice = new ArrayList<>();
        for (RowChange.Kind kind : List.of(RowChange.Kind.DELETED, RowChange.Kind.UPDATED)) {
            changes.stream()
                    .filter(change -> change.mostOf().contains(kind))
                    .findFirst()
                    .ifPresent(change -> advice.add(new RestoreAdvice(
                            "to restore to the moment before transaction "
                                    + change.rows().xid() + ", which "
                                    + kind.name().toLowerCase(Locale.ROOT) + " the most rows",
                            command(
                                    options,
                                    change.along(),
                                    "--lsn",
                                    change.at().lsn().toString(),
                                    "--exclusive"))));
        }
        return advice;
    }

    private static RestoreAdvice latest(GlobalOptions options) {
        return new RestoreAdvice("to restore to the last commit in the archive", command(options, null));
    }

    private static List<RestoreAdvice> transaction(WrittenTransaction one, GlobalOptions options) {
        if (one.outcome() != WrittenTransaction.Outcome.COMMITTED) {
            return List.of();
        }
        String xid = Long.toString(one.xid());
        return List.of(
                new RestoreAdvice(
                        "to restore to the moment before its commit",
                        command(options, one.along(), "--xid", xid, "--exclusive")),
                new RestoreAdvice(
                        "to restore to the moment after its commit", command(options, one.along(), "--xid", xid)));
    }

    private static RestoreAdvice before(LogEvent loss, LogQuery.End end, GlobalOptions options) {
        String statement = statement(loss);
        return new RestoreAdvice(
                "to restore to the last moment with " + Printable.of(loss.firstNames()),
                end == LogQuery.End.NOW && statement != null
                        ? command(options, null, "--before", statement)
                        : command(
                                options, loss.along(), "--lsn", loss.at().lsn().toString(), "--exclusive"));
    }

    /**
     * Returns the statement for {@code restore --before}; null if that command would not find this event. It searches for the
     * newest match, on the newest timeline only.
     */
    private static @Nullable String statement(LogEvent loss) {
        String name = loss.names().get(0);
        if (loss.along() != null
                || loss.names().size() > 1
                || !Printable.of(name).equals(name)) {
            return null;
        }
        String statement = switch (loss.kind()) {
            case DROP -> "drop table " + name;
            case TRUNCATE -> "truncate " + name;
            case DROP_DATABASE -> "drop database " + name;
            case COMMIT, RESTORE_POINT, DROP_COLUMN -> "";
        };
        try {
            UndoneStatement.parse(statement);
            return statement;
        } catch (UsageError nameNotKnown) {
            return null;
        }
    }

    /**
     * Suggests a restore to a restore point. It uses the position instead of the name if a terminal would not show the name
     * unchanged, or if other restore points may have the same name: a restore by name ends at the first of them.
     */
    private static RestoreAdvice point(LogEvent point, LogQuery query, Finding finding) {
        String name = point.names().get(0);
        boolean isOne = query instanceof LogQuery.RestorePoints points
                && points.isAnsweredWhole(finding.found())
                && finding.found().events().stream()
                                .filter(event -> event.names().equals(point.names()))
                                .count()
                        == 1;
        return new RestoreAdvice(
                "to restore to the restore point \"" + Printable.of(name) + '"',
                isOne && Printable.of(name).equals(name)
                        ? command(finding.options(), point.along(), "--name", name)
                        : command(
                                finding.options(),
                                point.along(),
                                "--lsn",
                                point.at().lsn().toString()));
    }

    private static String command(GlobalOptions options, @Nullable TimelineId timeline, String... target) {
        List<String> words = new ArrayList<>();
        if (options.config() != null) {
            words.addAll(List.of("--config", options.config()));
        }
        if (options.cluster() != null) {
            words.addAll(List.of("--cluster", options.cluster()));
        }
        words.addAll(List.of("restore", "--to", "DIR"));
        words.addAll(List.of(target));
        if (timeline != null) {
            words.addAll(List.of("--timeline", Long.toString(timeline.number())));
        }
        return new ShownCommand(words).line();
    }
}
