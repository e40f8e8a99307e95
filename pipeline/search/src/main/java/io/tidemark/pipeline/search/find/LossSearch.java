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
import io.tidemark.pipeline.search.names.Loss;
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
        return in(
                path, window, removals.newestFirst(way(path, window), wanted).map(removed -> new Loss(removed, null)));
    }

    /** Returns at most so many drops and truncations, and as many dropped columns. */
    Stream<LogEvent> ofAllKinds(ArchivedPath path, TimeWindow window, int most) {
        List<LogSpan> way = way(path, window);
        return Stream.of(removals.losses(way), removals.droppedColumns(way).map(removed -> new Loss(removed, null)))
                .flatMap(losses -> in(path, window, losses).limit(most));
    }

    private List<LogSpan> way(ArchivedPath path, TimeWindow window) {
        return path.between(needed(path, window), LogSpan.END);
    }

    private Stream<LogEvent> in(ArchivedPath path, TimeWindow window, Stream<Loss> newestFirst) {
        return newestFirst
                .map(loss -> new Loss(timed(loss.removed()), loss.schema()))
                .takeWhile(loss -> !requireNonNull(loss.removed().time()).isBefore(window.from()))
                .filter(loss -> window.contains(requireNonNull(loss.removed().time())))
                .flatMap(loss -> events(path, loss).stream());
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
    private List<LogEvent> events(ArchivedPath path, Loss loss) {
        RemovedObjects removed = loss.removed();
        Lsn lsn = removals.lastPositionWith(path.spans(), removed);
        List<LogEvent> events = new ArrayList<>();
        for (RemovedObject.How how : RemovedObject.How.values()) {
            List<String> names = removed.objects().stream()
                    .filter(object -> object.how() == how)
                    .map(object -> name(removed, object))
                    .toList();
            if (!names.isEmpty()) {
                events.add(new LogEvent(
                        kind(how),
                        path.at(lsn),
                        removed.xid(),
                        requireNonNull(removed.time()),
                        names,
                        null,
                        how == RemovedObject.How.DROPPED ? loss.toBringBack() : List.of()));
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
            case COLUMN_DROPPED -> LogEvent.Kind.DROP_COLUMN;
            case ROWS_DELETED, ROWS_UPDATED ->
                throw new IllegalArgumentException("a search for drops has found rows: " + how.name());
        };
    }
}
