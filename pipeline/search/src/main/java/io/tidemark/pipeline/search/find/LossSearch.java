package io.tidemark.pipeline.search.find;

import static io.tidemark.pipeline.base.control.Await.await;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.log.SegmentLog;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.search.names.DropSearch;
import io.tidemark.pipeline.search.names.RemovedObject;
import io.tidemark.pipeline.search.names.RemovedObjects;
import io.tidemark.pipeline.search.names.WantedName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import reactor.core.scheduler.Scheduler;

/** Finds what was dropped and truncated, and returns it as events. */
final class LossSearch {
    private final ArchivedLog log;
    private final Inventory inventory;

    private final DropSearch removals;

    /** @param cpu runs the reading of relation names out of backups */
    LossSearch(ArchivedLog log, Inventory inventory, Scheduler cpu) {
        this.inventory = inventory;
        this.log = log;

        this.removals = new DropSearch(log, inventory, cpu);
    }

    Stream<LogEvent> newestFirst(ArchivedPath path, WantedName wanted, TimeWindow window) {
        return removals.newestFirst(path.between(needed(path, window), LogSpan.END), wanted)
                .map(this::timed)
                .takeWhile(removed -> !requireNonNull(removed.time()).isBefore(window.from()))
                .filter(removed -> window.contains(requireNonNull(removed.time())))
                .flatMap(removed -> events(path, removed).stream());
    }

    /** Returns where the search must begin: at the last backup before the window, because it has the names of the relations. */
    private Lsn needed(ArchivedPath path, TimeWindow window) {
        Lsn begin = window.begin(log, path);
        return !begin.isValid()
                ? Lsn.INVALID
                : inventory.keptBackups().stream()
                        .filter(backup -> !backup.stop().lsn().isAfter(begin) && path.contains(backup))
                        .map(Header::redo)
                        .max(Comparator.naturalOrder())
                        .orElse(Lsn.INVALID);
    }

    /** If the commit of a DROP DATABASE is not archived, the last time in its segment stands in for it. */
    private RemovedObjects timed(RemovedObjects removed) {
        if (removed.time() != null) {
            return removed;
        }
        SegmentLog segment = await(log.of(removed.segment()));
        LogFacts.Ends ends = segment.facts().ends();
        return removed.at(ends == null ? segment.archived() : ends.to());
    }

    /** Returns one event for drops and one for truncations, since one transaction can do both. */
    private List<LogEvent> events(ArchivedPath path, RemovedObjects removed) {
        Lsn lsn = removals.lastPositionWith(path.spans(), removed);
        List<LogEvent> events = new ArrayList<>();
        for (RemovedObject.How how : RemovedObject.How.values()) {
            List<String> names = removed.objects().stream()
                    .filter(object -> object.how() == how)
                    .map(object -> name(removed, object))
                    .toList();
            if (!names.isEmpty()) {
                events.add(new LogEvent(
                        kind(how), path.at(lsn), removed.xid(), requireNonNull(removed.time()), names, null));
            }
        }
        return events;
    }

    private static String name(RemovedObjects removed, RemovedObject object) {
        String database = removed.databaseName();
        return database == null || removed.isDatabase() || object.name() == null
                ? object.toString()
                : new WantedName(WantedName.What.RELATION, database, object.schema(), object.name()).toString();
    }

    private static LogEvent.Kind kind(RemovedObject.How how) {
        return switch (how) {
            case DROPPED -> LogEvent.Kind.DROP;
            case TRUNCATED -> LogEvent.Kind.TRUNCATE;
            case DATABASE_DROPPED -> LogEvent.Kind.DROP_DATABASE;
            case ROWS_DELETED, ROWS_UPDATED, COLUMN_DROPPED ->
                throw new IllegalArgumentException("a search for drops has found a part of a table: " + how.name());
        };
    }
}
