package io.tidemark.pipeline.inspect.find;

import static io.tidemark.pipeline.control.Await.sequential;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.pipeline.catalog.SealedObjects;
import io.tidemark.pipeline.catalog.holdings.Inventory;
import io.tidemark.pipeline.catalog.log.ArchivedLog;
import io.tidemark.pipeline.catalog.log.SegmentLog;
import io.tidemark.pipeline.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.catalog.names.DropSearch;
import io.tidemark.pipeline.catalog.names.RemovedObject;
import io.tidemark.pipeline.catalog.names.RemovedObjects;
import io.tidemark.pipeline.catalog.names.WantedName;
import io.tidemark.pipeline.wal.log.LogFacts;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Finds what was dropped and truncated, and returns it as events. */
final class LossSearch {
    private final ArchivedLog log;
    private final SealedObjects objects;
    private final DropSearch removals;

    /** @param cpu runs the reading of relation names out of backups */
    LossSearch(ArchivedLog log, SealedObjects objects, Scheduler cpu) {
        this.log = log;
        this.objects = objects;
        this.removals = new DropSearch(log, objects, cpu);
    }

    Flux<LogEvent> newestFirst(ArchivedPath path, WantedName wanted, TimeWindow window) {
        return needed(path, window.from())
                .flatMapMany(from -> removals.newestFirst(path.between(from, new Lsn(-1), log.segmentSize()), wanted))
                .transform(inTurn(removed -> time(removed).map(time -> new Timed(removed, time)), 1))
                .takeWhile(timed -> !timed.time().isBefore(window.from()))
                .filter(timed -> window.contains(timed.time()))
                .transform(inTurn(
                        timed -> removals.lastPositionWith(path.spans(), timed.removed())
                                .flatMapIterable(lsn -> events(path, timed, lsn)),
                        1));
    }

    /** Returns where the search must begin: at the last backup before the window, because it has the names of the relations. */
    private Mono<Lsn> needed(ArchivedPath path, Instant from) {
        return new TimePositions(log, path)
                .begin(from)
                .filter(Lsn::isValid)
                .flatMap(begin -> sequential(new Inventory(objects, log.system())::keptBackups)
                        .flatMapIterable(backups -> backups)
                        .filter(backup -> !backup.stop().lsn().isAfter(begin)
                                && path.contains(new WalLocation(
                                        backup.timeline(), backup.stop().lsn().plus(-1))))
                        .map(Header::redo)
                        .reduce((a, b) -> a.isAfter(b) ? a : b))
                .defaultIfEmpty(Lsn.INVALID);
    }

    private record Timed(RemovedObjects removed, Instant time) {}

    /**
     * Returns when the removal was committed. If the commit of a DROP DATABASE is not archived, this is the last time in its
     * segment.
     */
    private Mono<Instant> time(RemovedObjects removed) {
        Instant committed = removed.time();
        return committed != null
                ? Mono.just(committed)
                : log.of(removed.segment()).map(LossSearch::lastTime);
    }

    private static Instant lastTime(SegmentLog segment) {
        LogFacts.Ends ends = segment.facts().ends();
        return ends == null ? segment.archived() : ends.to();
    }

    /** Returns one event for drops and one for truncations, since one transaction can do both. */
    private static List<LogEvent> events(ArchivedPath path, Timed timed, Lsn lsn) {
        List<LogEvent> events = new ArrayList<>();
        for (RemovedObject.How how : RemovedObject.How.values()) {
            List<String> names = timed.removed().objects().stream()
                    .filter(object -> object.how() == how)
                    .map(object -> name(timed.removed(), object))
                    .toList();
            if (!names.isEmpty()) {
                events.add(new LogEvent(kind(how), path.at(lsn), timed.removed().xid(), timed.time(), names, null));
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
        };
    }
}
