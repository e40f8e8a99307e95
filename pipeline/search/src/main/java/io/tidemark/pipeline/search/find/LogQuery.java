package io.tidemark.pipeline.search.find;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.sequential;

import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import io.tidemark.pipeline.search.names.WantedName;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** One question that {@code wal find} can ask. */
public sealed interface LogQuery {
    /** Searches, and returns the result ordered by time. */
    Found ask(LogSearch search, Scheduler cpu);

    /** Returns what was searched for, as text that follows "found no". */
    String sought();

    /** Returns whether the search went up to the newest WAL. */
    default End end() {
        return End.NOW;
    }

    enum End {
        NOW,
        EARLIER;

        static End of(TimeWindow window) {
            return window.to().equals(Instant.MAX) ? NOW : EARLIER;
        }
    }

    /**
     * The result of a search. All lists may be empty.
     *
     * @param notes sentences about WAL that was not searched
     */
    record Found(
            List<LogEvent> events,
            List<WrittenTransaction> transactions,
            List<TableChange> changes,
            List<String> notes) {
        public Found {
            events = List.copyOf(events);
            transactions = List.copyOf(transactions);
            changes = List.copyOf(changes);
            notes = List.copyOf(notes);
        }

        public Found(List<LogEvent> events, List<WrittenTransaction> transactions, List<String> notes) {
            this(events, transactions, List.of(), notes);
        }

        public static Found of(List<LogEvent> events) {
            return new Found(events, List.of(), List.of());
        }

        public static Found ofTransactions(List<WrittenTransaction> transactions) {
            return new Found(List.of(), transactions, List.of());
        }

        public boolean isNothing() {
            return events.isEmpty() && transactions.isEmpty() && changes.isEmpty();
        }
    }

    record AroundTime(Instant time, int count) implements LogQuery {
        private static final String BROKEN =
                "WAL from around that time is missing or cannot be read, so there may have been more commits:"
                        + " `tidemark wal gaps` lists it.";

        @Override
        public Found ask(LogSearch search, Scheduler cpu) {
            List<LogEvent> commits = search.commits(time, count);
            int before = (int) commits.stream()
                    .filter(commit -> !commit.time().isAfter(time))
                    .count();
            boolean isWhole = before == 0
                    || before == commits.size()
                    || search.isWhole(
                            commits.get(before - 1).at(), commits.get(before).at());
            return new Found(commits, List.of(), isWhole ? List.of() : List.of(BROKEN));
        }

        @Override
        public String sought() {
            return "commit";
        }
    }

    /** @param name empty for all names */
    record RestorePoints(String name, TimeWindow window, int count) implements LogQuery {
        /** Returns whether the result contains every restore point of that name in the archive. */
        public boolean isAnsweredWhole(Found found) {
            return window.equals(TimeWindow.ALL) && found.events().size() < count;
        }

        @Override
        public Found ask(LogSearch search, Scheduler cpu) {
            return Found.of(search.restorePoints(name.isEmpty() ? null : name, window, count));
        }

        @Override
        public String sought() {
            return name.isEmpty()
                    ? "restore point"
                    : "restore point \"" + name + "\" (without a name, --restore-point lists all)";
        }
    }

    /** Searches for what was dropped or truncated. */
    record Losses(WantedName wanted, TimeWindow window, int count) implements LogQuery {
        @Override
        public Found ask(LogSearch search, Scheduler cpu) {
            return Found.of(search.losses(wanted, window, count, cpu));
        }

        @Override
        public End end() {
            return End.of(window);
        }

        @Override
        public String sought() {
            return wanted.equals(WantedName.ANY)
                    ? "drop and no truncation"
                    : "drop and no truncation of " + wanted + " (without a name, --dropped lists all)";
        }
    }

    /**
     * Searches for the transactions that changed the most rows of a table. Without a beginning, it searches the last day in the archive.
     */
    record OfTable(WantedName table, TimeWindow window, int count) implements LogQuery {
        @Override
        public Found ask(LogSearch search, Scheduler cpu) {
            TimeWindow searched = window.orLastDay(search.lastCommit().orElse(null));
            Found found = search.changes(table, searched, count, cpu);
            Instant oldest = search.reach().from();
            if (searched.equals(window) || oldest == null || !oldest.isBefore(searched.from())) {
                return found;
            }
            List<String> notes = new ArrayList<>(found.notes());
            notes.add("Only changes from " + TargetTime.in(searched.from(), ZoneId.systemDefault())
                    + " on were searched for: --from searches earlier WAL.");
            return new Found(List.of(), List.of(), found.changes(), notes);
        }

        @Override
        public String sought() {
            return "committed change of " + table;
        }
    }

    record OfTransaction(long xid) implements LogQuery {
        @Override
        public Found ask(LogSearch search, Scheduler cpu) {
            return Found.ofTransactions(search.transactions(xid));
        }

        @Override
        public String sought() {
            return "record of transaction " + xid;
        }
    }

    /** Searches for the transactions that wrote the most WAL. Without a beginning, it searches the last day in the archive. */
    record Biggest(TimeWindow window, int count) implements LogQuery {

        @Override
        public Found ask(LogSearch search, Scheduler cpu) {
            return Found.ofTransactions(
                    search.biggest(window.orLastDay(search.lastCommit().orElse(null)), count));
        }

        @Override
        public String sought() {
            return "transaction";
        }
    }

    /**
     * Searches for the newest events of each kind. Searching for drops takes longest, so only the last segments of a long log
     * are searched for them.
     */
    record Newest(TimeWindow window, int count) implements LogQuery {
        private static final int SEGMENTS_FOR_LOSSES = 10_000;

        @Override
        public Found ask(LogSearch search, Scheduler cpu) {
            Instant since = search.sinceLast(SEGMENTS_FOR_LOSSES);
            TimeWindow forLosses = window.contains(since) ? new TimeWindow(since, window.to()) : window;
            // WAL that has not been inspected yet is skipped, because reading it can take hours.

            LogSearch inspected = search.ofInspected();
            var all = await(Mono.zip(
                    sequential(() -> search.commits(window.to(), count).stream()
                            .filter(commit -> window.contains(commit.time()))
                            .toList()),
                    sequential(() -> inspected.restorePoints(null, window, count)),
                    sequential(() -> inspected.losses(WantedName.ANY, forLosses, count, cpu))));
            List<String> notes = new ArrayList<>();
            if (!forLosses.equals(window)) {
                notes.add("Only drops from " + TargetTime.in(forLosses.from(), ZoneId.systemDefault())
                        + " on were searched for: `tidemark wal find --dropped` searches all WAL.");
            }
            if (inspected.hasPassedOver()) {
                notes.add(
                        "Some WAL has no complete metadata, and was not fully searched. The options --dropped and --restore-point read it, which takes long the first time.");
            }
            return new Found(
                    Stream.of(all.getT1(), all.getT2(), all.getT3())
                            .flatMap(List::stream)
                            .sorted(LogEvent.BY_TIME)
                            .toList(),
                    List.of(),
                    notes);
        }

        @Override
        public End end() {
            return End.of(window);
        }

        @Override
        public String sought() {
            return "commit, restore point or drop";
        }
    }
}
