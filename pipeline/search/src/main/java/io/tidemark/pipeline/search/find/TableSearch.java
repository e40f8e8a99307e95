package io.tidemark.pipeline.search.find;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.pipeline.postgres.wal.RowChange;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import io.tidemark.pipeline.search.names.Ddl;
import io.tidemark.pipeline.search.names.WantedName;
import io.tidemark.pipeline.search.rows.CommittedRows;
import io.tidemark.pipeline.search.rows.LargestChanges;
import io.tidemark.pipeline.search.rows.RowSearch;
import io.tidemark.pipeline.search.rows.UnsureChanges;
import io.tidemark.pipeline.search.rows.WantedRows;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects the largest changes of one table from all paths through the timelines. For one use. */
final class TableSearch {

    private final WantedRows wanted;
    private final TimeWindow window;
    private final int most;
    private final List<LargestChanges> largest;
    private final UnsureChanges unsure = new UnsureChanges();
    private final Set<String> doubts = new LinkedHashSet<>();
    private final List<ArchivedPath> searched = new ArrayList<>();

    /** Sentences about the newest transactions with DDL on the table. */
    private final Deque<String> ddl = new ArrayDeque<>();

    private boolean isKnown;
    private long count;

    /** @param most how many transactions to keep of each kind of change */
    TableSearch(WantedName table, TimeWindow window, int most) {
        this.wanted = WantedRows.everything(table);
        this.window = window;
        this.most = most;
        this.largest = Stream.of(RowChange.Kind.values())
                .map(kind -> new LargestChanges(kind, most))
                .toList();
    }

    /** Searches one path. A commit that an earlier path has too is counted once. */
    void along(ArchivedPath path, ArchivedLog log, RowSearch rows) {
        RowSearch.Searched result = new PeriodSearch(log, path, window).ofTable(rows, wanted, commit -> {
            if (searched.stream().noneMatch(earlier -> earlier.contains(path.at(commit.lsn())))) {
                count += commit.tables().isEmpty() ? 0 : 1;
                largest.forEach(kept -> kept.accept(commit));
                unsure.accept(commit);
                note(commit);
            }
        });
        searched.add(path);
        isKnown |= result.isKnown();
        doubts.addAll(result.doubts());
    }

    private void note(CommittedRows commit) {
        List<Ddl> losses = commit.ddl().stream()
                .filter(one -> one.action() != Ddl.Action.CREATED)
                .toList();
        if (!losses.isEmpty()) {
            ddl.add("Transaction " + commit.xid() + ", at " + TargetTime.setting(commit.time()) + ", " + losses.get(0)
                    + (losses.size() == 1 ? "." : ", and has more DDL: --xid shows it."));
        }
        if (ddl.size() > most) {
            ddl.removeFirst();
        }
    }

    /** @param along returns the timeline that a restore must follow to a record, or null if there is no choice */
    LogQuery.Found found(Function<WalLocation, @Nullable TimelineId> along) {
        List<TableChange> changes = largest.stream()
                .flatMap(LargestChanges::largest)
                .distinct()
                .sorted(Comparator.comparing(CommittedRows::time).thenComparing(CommittedRows::lsn))
                .map(commit -> new TableChange(commit, at(commit), along.apply(at(commit)), mostOf(commit)))
                .toList();
        List<String> all = new ArrayList<>(ddl);
        Stream.concat(unsure.doubts().stream(), doubts.stream())
                .forEach(doubt -> all.add("There may be more: " + doubt + "."));
        if (!isKnown) {
            all.add("Neither a backup nor the WAL names a table " + wanted.table()
                    + " in that time. Write TABLE, SCHEMA.TABLE or DATABASE.SCHEMA.TABLE.");
        } else if (count > changes.size()) {
            all.add(count
                    + " transactions changed the table. Those with the most inserted, updated and deleted rows are shown, at most "
                    + most + " of each: --count shows more.");
        }
        return new LogQuery.Found(List.of(), List.of(), changes, all);
    }

    private Set<RowChange.Kind> mostOf(CommittedRows commit) {
        return Stream.of(RowChange.Kind.values())
                .filter(kind -> largest.get(kind.ordinal()).isLargerThanAllOthers(commit))
                .collect(Collectors.toSet());
    }

    private WalLocation at(CommittedRows commit) {
        return searched.stream()
                .filter(path -> path.spans().stream().anyMatch(span -> span.contains(commit.segment())))
                .findFirst()
                .orElseThrow()
                .at(commit.lsn());
    }
}
