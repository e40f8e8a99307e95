package io.tidemark.pipeline.rescue.undo;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.heap.UpdatedColumns;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.log.LogQuestion;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.restore.log.ReplayedLog;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Reads from the WAL which columns some updates have changed. That is needed for a row that several transactions have changed, because neither state has the
 * versions between them. One use. Blocks.
 */
final class LoggedColumns {
    // The rows of these pages are held in memory.
    private static final int MOST_PAGES = 4096;
    private static final int MOST_UPDATES = 200_000;

    private final RowTrail trail;
    private final Set<UpdatedColumns.Page> pages = new HashSet<>();
    private final Map<Update, UndoTable> wanted = new HashMap<>();
    private final Map<Update, UpdatedColumns.Changed> found = new HashMap<>();

    /** A transaction cannot write two versions at one place, because the first one cannot be pruned before its end. */
    private record Update(long xid, long to) {}

    LoggedColumns(RowTrail trail) {
        this.trail = trail;
    }

    /** Asks for an update, unless too many were asked for. */
    void ask(RowSteps.Numbered update) {
        RowTrail.Step step = update.step();
        Set<UpdatedColumns.Page> more = new HashSet<>(List.of(trail.pageOf(step.from()), trail.pageOf(step.to())));
        more.removeIf(pages::contains);
        if (wanted.size() < MOST_UPDATES && pages.size() + more.size() <= MOST_PAGES) {
            pages.addAll(more);
            wanted.put(new Update(step.xid(), step.to()), update.table());
        }
    }

    /**
     * @param backup where the backup's WAL begins
     * @param first none of the updates is earlier
     * @param last the commit that ends the period
     */
    void read(ReplayedLog log, Lsn backup, Lsn first, Lsn last) {
        if (wanted.isEmpty()) {
            return;
        }
        UpdatedColumns columns = new UpdatedColumns(pages);
        Set<Long> files = pages.stream().map(page -> page.file().relation()).collect(Collectors.toSet());
        awaitDone(log.search(
                        checkpointBefore(log, backup, first),
                        last.plus(1),
                        LogSpan.Order.OLDEST_FIRST,
                        LogQuestion.ANYTHING)
                .transform(inTurn(
                        segment -> log.records(segment.segment(), record -> take(columns, record), files::contains),
                        1)));
        log.requireAllRead();
    }

    /** The first change of a page after a checkpoint logs the whole page. */
    private static Lsn checkpointBefore(ReplayedLog log, Lsn backup, Lsn first) {
        if (!backup.isBefore(first)) {
            return first;
        }
        return awaitOptional(log.search(
                                backup,
                                first,
                                LogSpan.Order.NEWEST_FIRST,
                                facts -> !facts.checkpoints().isEmpty() || facts.isCut(LogFacts.Part.CHECKPOINTS))
                        .filter(segment -> !segment.facts().checkpoints().isEmpty())
                        .next())
                .map(segment -> Collections.min(
                        List.of(first, segment.facts().checkpoints().get(0).redo())))
                .orElse(backup);
    }

    private void take(UpdatedColumns columns, WalRecord record) {
        columns.take(record).ifPresent(logged -> {
            Update update = new Update(
                    record.xid(),
                    trail.place(logged.page().file(), logged.page().number(), logged.line()));
            UndoTable table = wanted.get(update);
            if (table != null) {
                logged.changed(table.attributes().stream()
                                .map(UndoTable.Column::layout)
                                .toList())
                        .ifPresent(changed -> found.put(update, changed));
            }
        });
    }

    /** Returns empty if the WAL does not show it. */
    Optional<UpdatedColumns.Changed> of(RowTrail.Step update) {
        return Optional.ofNullable(found.get(new Update(update.xid(), update.to())));
    }
}
