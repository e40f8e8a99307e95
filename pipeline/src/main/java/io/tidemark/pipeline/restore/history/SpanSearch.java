package io.tidemark.pipeline.restore.history;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.CatalogName;
import io.tidemark.pipeline.catalog.StoredSegments;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.holdings.TimelineMarks;
import io.tidemark.pipeline.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.failure.FailureKind;
import io.tidemark.pipeline.failure.TidemarkException;
import io.tidemark.pipeline.restore.RestoreRequest;
import io.tidemark.pipeline.restore.RestoreSource;
import io.tidemark.pipeline.restore.RestoreSource.Span;
import io.tidemark.sinks.ObjectMissing;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds the period to which a repository can restore a cluster. It chooses backup and timelines as a restore to the newest
 * moment would. It reads only names, headers of manifests and history files, so the daemon can ask every few minutes.
 */
public final class SpanSearch {
    private static final int OPEN_AT_ONCE = 4;

    private final RestoreSource source;
    private final CatalogReader catalog;

    public SpanSearch(RestoreSource source) {
        this.source = source;
        this.catalog = new CatalogReader(source);
    }

    /**
     * Emits the period for one cluster. Empty if the repository has neither a backup nor WAL of it.
     *
     * @param wanted null for the cluster with the newest backup
     */
    public Mono<Span> of(@Nullable SystemIdentifier wanted) {
        return stored(wanted)
                .flatMap(stored -> stored.backups().isEmpty()
                        ? Mono.just(new Span(
                                stored.system().system(),
                                0,
                                null,
                                null,
                                null,
                                List.of(),
                                newest(stored.system()),
                                null))
                        : span(stored, stored.timelines()));
    }

    /** Emits the timelines that a restore may end on. Empty if the repository has no backup of the cluster. */
    Mono<TimelinesInUse> inUse(SystemIdentifier wanted) {
        return stored(wanted).filter(stored -> !stored.backups().isEmpty()).flatMap(stored -> {
            Timelines timelines = stored.timelines();
            TimelinePath newest = stored.newest(timelines);
            ParallelTimelines search = new ParallelTimelines(source, stored.system(), timelines, stored.backups());
            TimelineMarks marks = stored.system().marks();
            Mono<List<String>> stillWritten = Flux.fromIterable(marks.abandoned())
                    .transform(inTurn(
                            timeline -> search.useAfter(
                                            newest,
                                            timeline,
                                            marks.abandonedSince(timeline).orElseThrow())
                                    .map(sign -> "timeline " + timeline.number()
                                            + " was used after it had been abandoned: " + sign),
                            1))
                    .collectList();
            return search.beside(newest)
                    .flatMap(parallel -> Flux.fromIterable(parallel)
                            .mapNotNull(one -> timelines.path(one.timeline()).orElse(null))
                            .startWith(newest)
                            .transform(inTurn(
                                    path -> span(stored, timelines, path)
                                            .map(span -> new TimelinesInUse.Line(path, span)),
                                    1))
                            .collectList()
                            .zipWith(
                                    stillWritten,
                                    (lines, written) ->
                                            new TimelinesInUse(lines, parallel, marks.abandoned(), written)));
        });
    }

    /** What the repository has of one cluster. */
    private record Stored(Inventory.OfSystem system, List<Header> backups, Map<TimelineId, Timelines.Known> histories) {

        /** There must be a backup, because it tells the size of segments. */
        Timelines timelines() {
            WalSegmentSize size = backups.get(0).cluster().segmentSize();
            system.leaveOut(size);
            // The name does not tell a partial segment from a whole one if the segment is stored under pg_tde's
            // encryption.
            // But only the last segment of a timeline can be partial.
            system.asFound().stream()
                    .map(name -> ((CatalogName.AsFound) name.original()).segment())
                    .forEach(segment -> system.insert(segment, size));
            TreeSet<TimelineId> backedUp = new TreeSet<>();
            backups.forEach(header -> backedUp.add(header.timeline()));
            return new Timelines(histories, system.wal(), backedUp, size)
                    .withAbandoned(system.marks().abandoned());
        }

        TimelinePath newest(Timelines timelines) {
            return new TargetChoice(timelines, backups, RestoreRequest.latest(Path.of("/")))
                    .choose()
                    .path();
        }
    }

    private Mono<Stored> stored(@Nullable SystemIdentifier wanted) {
        return Inventory.of(source)
                .flatMap(inventory -> Mono.justOrEmpty(chosen(inventory, wanted)))
                .flatMap(system -> Mono.zip(
                        headers(system).collectList(),
                        histories(system),
                        (backups, known) -> new Stored(system, backups, known)));
    }

    /** Chooses a cluster. After a major upgrade the repository has two; the newest backup belongs to the one in use. */
    private static Optional<Inventory.OfSystem> chosen(Inventory inventory, @Nullable SystemIdentifier wanted) {
        return inventory.systems().values().stream()
                .filter(system -> wanted == null || system.system().equals(wanted))
                .filter(system -> !system.manifests().isEmpty() || !system.wal().isEmpty())
                .max(Comparator.comparing(system -> system.manifests().isEmpty()
                        ? ""
                        : system.manifests().lastKey().value()));
    }

    private Flux<Header> headers(Inventory.OfSystem system) {
        return Flux.fromIterable(system.manifests().keySet())
                .filter(label -> !system.expired().containsKey(label))
                .flatMapSequential(
                        label -> catalog.manifest(system.system(), label)
                                .next()
                                .ofType(Header.class)
                                .onErrorResume(SpanSearch::isDamage, damage -> Mono.empty()),
                        OPEN_AT_ONCE);
    }

    private Mono<Map<TimelineId, Timelines.Known>> histories(Inventory.OfSystem system) {
        return Flux.fromIterable(system.histories())
                .flatMapSequential(
                        timeline -> catalog.history(system.system(), timeline)
                                .onErrorResume(SpanSearch::isDamage, damage -> Mono.empty()),
                        OPEN_AT_ONCE)
                .collect(HashMap::new, (all, known) -> all.put(known.history().timeline(), known));
    }

    /** Returns whether the error is damage in one backup or history file. The search then goes on with the others. */
    private static boolean isDamage(Throwable error) {
        return error instanceof TidemarkException ours
                && (ours.kind() == FailureKind.INTEGRITY || ours.kind() == FailureKind.NOT_IN_THIS_VERSION);
    }

    private Mono<Span> span(Stored stored, Timelines timelines) {
        return span(stored, timelines, stored.newest(timelines));
    }

    private Mono<Span> span(Stored stored, Timelines timelines, TimelinePath path) {
        return span(stored.system(), timelines.size(), Reached.along(path, timelines, stored.backups()));
    }

    private Mono<Span> span(Inventory.OfSystem system, WalSegmentSize size, List<Reached> usable) {
        WalSegmentName newest = newest(system);
        if (usable.isEmpty()) {
            return Mono.just(new Span(system.system(), 0, null, null, null, List.of(), newest, size));
        }
        Reached last = usable.get(usable.size() - 1);
        Instant from = usable.stream()
                .filter(one -> one.end().equals(last.end()))
                .map(one -> one.backup().stop().time())
                .min(Comparator.naturalOrder())
                .orElseThrow();
        Instant stopped = last.backup().stop().time();
        return archived(system.system(), last.wal().through())
                .filter(stopped::isBefore)
                .defaultIfEmpty(stopped)
                .map(until -> new Span(
                        system.system(),
                        usable.size(),
                        stopped,
                        from,
                        until,
                        last.wal().gaps().stream().map(WalReach.Gap::first).toList(),
                        newest,
                        size));
    }

    private Mono<Instant> archived(SystemIdentifier system, @Nullable WalSegmentName segment) {
        return segment == null
                ? Mono.empty()
                : new StoredSegments(source.objects(), system)
                        .find(segment)
                        .map(form -> form.name().objectName())
                        .flatMap(name -> catalog.completeUntil(name).switchIfEmpty(catalog.written(name)))
                        .onErrorResume(ObjectMissing.class, missing -> Mono.empty());
    }

    private static @Nullable WalSegmentName newest(Inventory.OfSystem system) {
        return system.wal().values().stream()
                .flatMap(runs -> runs.last().stream())
                .filter(last -> !system.marks().abandoned().contains(last.timeline()))
                .max(Comparator.naturalOrder())
                .orElse(null);
    }

    /** A backup that can be restored, and how far the WAL after it goes without a gap. */
    private record Reached(Header backup, WalReach wal, Lsn end) {

        /** Returns the backups on the path that have all the WAL they need themselves, oldest first. */
        static List<Reached> along(TimelinePath path, Timelines timelines, List<Header> headers) {
            return headers.stream()
                    .filter(backup -> path.contains(
                            new WalLocation(backup.timeline(), backup.stop().lsn())))
                    .map(backup -> {
                        WalReach wal = timelines.reach(path, backup.redo());
                        return new Reached(backup, wal, wal.end(timelines.size()));
                    })
                    .filter(Reached::isWhole)
                    .sorted(Comparator.comparing(one -> one.backup().stop().lsn()))
                    .toList();
        }

        /** The backup of a stopped directory contains the WAL that it needs. */
        private boolean isWhole() {
            return backup.origin() == BackupOrigin.STOPPED
                    || !end.isBefore(backup.stop().lsn());
        }
    }
}
