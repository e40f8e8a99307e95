package io.tidemark.pipeline.cli.wal;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.text.OptionText;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.time.TimeReader;
import io.tidemark.pipeline.search.find.LogQuery;
import io.tidemark.pipeline.search.find.TimeWindow;
import io.tidemark.pipeline.search.names.WantedName;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code wal find}. {@link #query} turns them into one search. */
final class WalFindOptions {
    private static final int MOST = 10_000;
    private static final int SOME = 5;
    private static final int MANY = 20;

    @Option(
            names = "--time",
            paramLabel = "T",
            description =
                    "The commits before and after a time. Write the time as for restore: \"2026-11-22 15:00\", 23:26, \"10 minutes ago\".")
    @Nullable
    String time;

    @Option(
            names = "--dropped",
            arity = "0..1",
            fallbackValue = "",
            paramLabel = "NAME",
            description =
                    "What was dropped or truncated: everything, or the table (orders, shop.orders) or database of this name.")
    @Nullable
    String dropped;

    @Option(
            names = "--table",
            paramLabel = "NAME",
            description =
                    "The transactions that inserted, updated and deleted the most rows of a table (orders, shop.orders) and of its"
                            + " partitions. Without --from, only the last day in the archive is searched.")
    @Nullable
    String table;

    @Option(
            names = "--restore-point",
            arity = "0..1",
            fallbackValue = "",
            paramLabel = "NAME",
            description = "All restore points (pg_create_restore_point), or those with this name.")
    @Nullable
    String restorePoint;

    @Option(
            names = "--xid",
            paramLabel = "X",
            description = "One transaction: when it began and ended, how, and how much it wrote.")
    @Nullable
    String xid;

    @Option(
            names = "--biggest",
            description =
                    "The transactions that wrote the most WAL, with the rows that they changed. Without --from, only the last day in the archive is searched.")
    boolean biggest;

    @Option(names = "--from", paramLabel = "T", description = "Only what happened at or after this time.")
    @Nullable
    String from;

    @Option(names = "--to", paramLabel = "T", description = "Only what happened at or before this time.")
    @Nullable
    String to;

    @Option(
            names = "--count",
            paramLabel = "N",
            description =
                    "How many to show: of each kind, or with --time on each side. Default: 5; 20 for --dropped and --restore-point.")
    @Nullable
    Integer count;

    LogQuery query(Clock clock) {
        TimeReader times = new TimeReader(clock);
        if (count != null && (count < 1 || count > MOST)) {
            throw new UsageError("--count " + count + ", expected 1 to " + MOST);
        }
        List<String> questions = questions();
        if (questions.size() > 1) {
            throw new UsageError(
                    "these options exclude each other: " + String.join(", ", questions), "use only one of them");
        }
        if ((time != null || xid != null) && (from != null || to != null)) {
            throw new UsageError(
                    questions.get(0) + " cannot be used with --from or --to",
                    "leave them out, or leave out " + questions.get(0));
        }
        if (time != null) {
            return new LogQuery.AroundTime(times.read(time), count(SOME));
        }
        if (xid != null) {
            return new LogQuery.OfTransaction(
                    RecoveryTarget.Transaction.parse(xid).xid());
        }
        TimeWindow window = window(times);
        if (dropped != null) {
            return new LogQuery.Losses(wanted(dropped), window, count(MANY));
        }
        if (table != null) {
            return new LogQuery.OfTable(table(table), window, count(SOME));
        }
        if (restorePoint != null) {
            return new LogQuery.RestorePoints(restorePoint, window, count(MANY));
        }
        return biggest ? new LogQuery.Biggest(window, count(SOME)) : new LogQuery.Newest(window, count(SOME));
    }

    private List<String> questions() {
        List<String> questions = new ArrayList<>();
        add(questions, "--time", time);
        add(questions, "--dropped", dropped);
        add(questions, "--restore-point", restorePoint);
        add(questions, "--table", table);
        add(questions, "--xid", xid);
        add(questions, "--biggest", biggest ? "" : null);
        return questions;
    }

    private static void add(List<String> questions, String option, @Nullable String value) {
        if (value != null) {
            questions.add(option);
        }
    }

    /** Returns the name to search for. A name without a dot can be a table in any schema, or a database. */
    private static WantedName wanted(String name) {
        if (name.isEmpty()) {
            return WantedName.ANY;
        }
        WantedName relation = OptionText.parsed("--dropped", name, text -> WantedName.ofRelation(text, null));
        try {
            String single = WantedName.ofDatabase(name).database();
            return new WantedName(WantedName.What.ANYTHING, null, null, single);
        } catch (IllegalArgumentException severalParts) {
            return relation;
        }
    }

    /** A name without a dot can be a table in any schema. */
    private static WantedName table(String name) {
        WantedName relation = OptionText.parsed("--table", name, text -> WantedName.ofRelation(text, null));
        try {
            return new WantedName(
                    WantedName.What.RELATION,
                    null,
                    null,
                    WantedName.ofDatabase(name).database());
        } catch (IllegalArgumentException severalParts) {
            return relation;
        }
    }

    private int count(int otherwise) {
        return count == null ? otherwise : count;
    }

    private TimeWindow window(TimeReader times) {
        Instant first = from == null ? Instant.MIN : times.read(from);
        Instant last = to == null ? Instant.MAX : times.read(to);
        if (last.isBefore(first)) {
            throw new UsageError("--to " + to + " is before --from " + from);
        }
        return new TimeWindow(first, last);
    }
}
