package io.tidemark.pipeline.restore.history;

import static io.tidemark.pipeline.control.Await.awaitList;
import static io.tidemark.pipeline.control.Await.awaitOptional;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.StoredHistory;
import io.tidemark.pipeline.catalog.StoredSegments;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.damage.KnownDamage;
import io.tidemark.pipeline.catalog.holdings.Inventory;
import io.tidemark.pipeline.catalog.log.LogSpan;
import io.tidemark.pipeline.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.catalog.timeline.Timelines;
import io.tidemark.pipeline.catalog.timeline.WalReach;
import io.tidemark.pipeline.failure.FailureKind;
import io.tidemark.pipeline.failure.TidemarkException;
import io.tidemark.pipeline.restore.RestoreRequest;
import io.tidemark.pipeline.restore.RestoreSource;
import io.tidemark.pipeline.restore.RestoreSource.Span;
import io.tidemark.sinks.ObjectMissing;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * Finds the period to which a repository can restore a cluster. It chooses backup and timelines as a restore to the newest moment would. It reads only
 * names, headers of manifests and history files, so the daemon can ask every few minutes.
 */
public final class SpanSearch {
    private static final int OPEN_AT_ONCE = 4;

    private final RestoreSource source;
    private final CatalogReader catalog;
    private final Restorable system;
    private final List<Header> backups;
    private final Map<TimelineId, StoredHistory> histories;

    private SpanSearch(RestoreSource source, Restorable system) {
        this.source = source;
        this.catalog = new CatalogReader(source);
        this.system = system;
        this.backups = awaitList(Flux.fromIterable(system.inventory().unexpired())
                .transform(sideBySideInOrder(
                        label -> catalog.manifest(system.system(), label)
                                .next()
                                .ofType(Header.class)
                                .onErrorComplete(SpanSearch::isDamage),
                        OPEN_AT_ONCE)));
        this.histories = system.inventory().readHistories((timeline, why) -> isDamage(why));
    }

    /**
     * Reads what the repository has of one cluster. Empty if it has neither a backup nor WAL of it.
     *
     * @param wanted null for the cluster with the newest backup, which is the one in use after a major upgrade
     */
    public static Optional<SpanSearch> of(RestoreSource source, @Nullable SystemIdentifier wanted) {
        return Restorable.of(source).stream()
                .filter(system -> wanted == null || system.system().equals(wanted))
                .filter(system -> !newestLabel(system).isEmpty()
                        || !system.wal().timelines().isEmpty())
                .max(Comparator.comparing(SpanSearch::newestLabel))
                .map(system -> new SpanSearch(source, system));
    }

    /**
     * Returns the period to which one cluster can be restored.
     *
     * @param system null for the cluster with the newest backup
     * @return empty if the repository has nothing of the cluster. Fails as the store does, and if a restore could not decide
     *     between timelines
     */
    public static Optional<Span> spanOf(RestoreSource source, @Nullable SystemIdentifier system) {
        return of(source, system).map(SpanSearch::span);
    }

    private static String newestLabel(Restorable system) {
        return system.inventory().manifests().isEmpty()
                ? ""
                : system.inventory().manifests().lastKey().value();
    }

    /** Returns whether the error is damage in one backup or history file. The search then goes on with the others. */
    private static boolean isDamage(Throwable error) {
        return error instanceof TidemarkException ours
                && (ours.kind() == FailureKind.INTEGRITY || ours.kind() == FailureKind.NOT_IN_THIS_VERSION);
    }

    /** Returns the period on the way to the newest moment. */
    public Span span() {
        if (backups.isEmpty()) {
            return new Span(system.system(), 0, null, null, null, List.of(), newestWal(), null, damagedObjects());
        }
        Timelines timelines = timelines();
        return span(timelines, newest(timelines));
    }

    /** Returns the timelines that a restore may end on. */
    TimelinesInUse inUse() {
        if (backups.isEmpty()) {
            return TimelinesInUse.NO_CHOICE;
        }
        Timelines timelines = timelines();
        TimelinePath newest = newest(timelines);
        ParallelTimelines search = new ParallelTimelines(source, system, timelines, backups);
        List<ParallelTimelines.Parallel> parallel = search.beside(newest);
        List<TimelinesInUse.Line> lines = Stream.concat(
                        Stream.of(newest), parallel.stream().flatMap(one -> timelines.path(one.timeline()).stream()))
                .map(path -> new TimelinesInUse.Line(path, span(timelines, path)))
                .toList();
        List<String> stillWritten = new ArrayList<>();
        for (TimelineId timeline : system.marks().abandoned()) {
            search.useAfter(
                            newest,
                            timeline,
                            system.marks().abandonedSince(timeline).orElseThrow())
                    .ifPresent(sign -> stillWritten.add(
                            "timeline " + timeline.number() + " was used after it had been abandoned: " + sign));
        }
        return new TimelinesInUse(lines, parallel, system.marks().abandoned(), stillWritten);
    }

    private Timelines timelines() {
        WalSegmentSize size = backups.get(0).cluster().segmentSize();
        system.leaveOut(size);
        // The name does not tell a partial segment from a whole one if the segment is stored under pg_tde's encryption.
        // But only the last segment of a timeline can be partial.
        system.asFound().forEach(name -> system.insert(Restorable.segment(name), size));
        system.addStreamed(histories, size);
        return system.timelines(histories, backups).withAbandoned(system.marks().abandoned());
    }

    private TimelinePath newest(Timelines timelines) {
        return new TargetChoice(timelines, backups, RestoreRequest.latest(Path.of("/")))
                .choose()
                .path();
    }

    /** Corrupt backups and corrupt WAL count as missing. */
    private Span span(Timelines stored, TimelinePath path) {
        WalSegmentSize size = stored.size();
        KnownDamage damage = system.inventory().damage();
        Timelines timelines = stored.with(damage.replayable(system.wal(), size));
        List<Header> usable = damage.sound(backups).stream()
                .filter(backup -> path.contains(backup) && timelines.isWhole(backup, path))
                .sorted(Comparator.comparing(backup -> backup.stop().lsn()))
                .toList();
        if (usable.isEmpty()) {
            return new Span(system.system(), 0, null, null, null, List.of(), newestWal(), size, damagedObjects());
        }
        Header last = usable.get(usable.size() - 1);
        WalReach wal = timelines.reach(path, last.redo());
        Instant from = usable.stream()
                .filter(backup -> timelines.reach(path, backup.redo()).end(size).equals(wal.end(size)))
                .map(backup -> backup.stop().time())
                .min(Comparator.naturalOrder())
                .orElseThrow();
        Instant stopped = last.stop().time();
        Instant until = Optional.ofNullable(wal.through())
                .flatMap(through -> archived(through, size))
                .filter(stopped::isBefore)
                .orElse(stopped);
        WalSegmentName next = path.segmentAt(wal.end(size), size);
        // Damage at the very end of the archive has no later WAL, and is a gap all the same.
        List<WalSegmentName> missing = wal.gaps().isEmpty() && damage.blocks(next)
                ? List.of(next)
                : wal.gaps().stream().map(WalReach.Gap::first).toList();
        return new Span(
                system.system(), usable.size(), stopped, from, until, missing, newestWal(), size, damagedObjects());
    }

    private int damagedObjects() {
        return system.inventory().damage().findings().size();
    }

    private Optional<Instant> archived(WalSegmentName segment, WalSegmentSize size) {
        return awaitOptional(new StoredSegments(source.objects(), system.system())
                .withStreamed(size)
                .find(segment)
                .map(form -> form.name().objectName())
                .flatMap(name -> catalog.completeUntil(name).switchIfEmpty(catalog.written(name)))
                .onErrorComplete(ObjectMissing.class));
    }

    private @Nullable WalSegmentName newestWal() {
        return system.wal().timelines().descendingSet().stream()
                .filter(timeline -> !system.marks().abandoned().contains(timeline))
                .findFirst()
                .flatMap(system.wal()::extent)
                .map(LogSpan::last)
                .orElse(null);
    }

    /** Looks at a system of a repository. Lists the repository again, but only if the system has several timelines. */
    public static TimelinesInUse timelinesInUse(Repository repository, Inventory system) {
        return system.timelines().size() < 2 ? TimelinesInUse.NO_CHOICE : timelinesInUse(repository, system.system());
    }
    /** Fails with the store's errors, and as a restore does if a history file is missing. */
    public static TimelinesInUse timelinesInUse(Repository repository, SystemIdentifier system) {
        return of(RestoreSource.of(repository), system).map(SpanSearch::inUse).orElse(TimelinesInUse.NO_CHOICE);
    }
}
