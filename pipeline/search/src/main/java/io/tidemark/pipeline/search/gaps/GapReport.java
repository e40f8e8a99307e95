package io.tidemark.pipeline.search.gaps;

import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.damage.KnownDamage;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.Gap;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.Timeline;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryReader;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.timeline.WalReach;
import io.tidemark.pipeline.search.find.ArchivedPath;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The missing WAL of one cluster.
 *
 * @param gaps ordered by timeline and position
 * @param more the number of missing segments that are not in {@code gaps}, because there are too many gaps to list
 * @param closed the number of segments that are stored as pg_tde encrypted them
 * @param blocking the gap that prevents a restore to the newest moment; null if there is none
 */
public record GapReport(
        SystemIdentifier system,
        List<WalGap> gaps,
        long more,
        long closed,
        @Nullable WalGap blocking) {

    public GapReport {
        gaps = List.copyOf(gaps);
    }

    /**
     * Returns what is missing; empty if the repository has no WAL.
     *
     * @param wanted the cluster's system identifier; null for the newest cluster that has WAL
     */
    public static Optional<GapReport> of(Repository repository, @Nullable SystemIdentifier wanted) {
        return of(repository, wanted, GapReport::unusablePartial);
    }

    /** Does the same without a {@code .partial} file that is there, but cannot be used. */
    public static Optional<GapReport> ofAbsent(Repository repository, SystemIdentifier wanted) {
        return of(repository, wanted, (path, system) -> Optional.empty());
    }

    private static Optional<GapReport> of(
            Repository repository,
            @Nullable SystemIdentifier wanted,
            BiFunction<ArchivedPath, Inventory, Optional<LogSpan>> atTheEnd) {
        return awaitOptional(ArchivedLog.of(repository, wanted)).map(log -> {
            Inventory first = new Inventory(repository, log.system());
            // If the first listing shows a gap, a second one decides: a listing that runs while segments are stored can
            // contain a newer segment but not the one before it.
            boolean whole = first.timelines().stream()
                    .allMatch(timeline -> timeline.gaps().isEmpty());
            return of(log, whole ? first : new Inventory(repository, log.system()), atTheEnd);
        });
    }

    private static GapReport of(
            ArchivedLog log, Inventory system, BiFunction<ArchivedPath, Inventory, Optional<LogSpan>> atTheEnd) {
        KnownDamage damage = system.damage();
        List<Timeline> timelines = system.timelines();
        List<LogSpan> lost = timelines.stream()
                .flatMap(timeline -> timeline.gaps().stream())
                .map(gap -> new LogSpan(gap.first(), gap.last()))
                .toList();
        List<List<WalGap>> paths = ArchivedPath.all(log, system).stream()
                .map(path -> Stream.concat(
                                WalReach.missing(
                                        TimelinePath.of(path.history()),
                                        path.spans(),
                                        path.own(),
                                        lost,
                                        system.expiredWal(),
                                        path.size())
                                        .stream(),
                                atTheEnd.apply(path, system).stream())
                        .map(gap -> WalGap.of(gap, path, log, system, damage))
                        .toList())
                .toList();
        Map<WalSegmentName, WalGap> all = new TreeMap<>();
        paths.forEach(gaps -> gaps.forEach(gap -> all.putIfAbsent(gap.first(), gap)));
        return new GapReport(
                log.system(),
                List.copyOf(all.values()),
                timelines.stream()
                        .mapToLong(timeline -> timeline.missing()
                                - timeline.gaps().stream()
                                        .mapToLong(Gap::segments)
                                        .sum())
                        .sum(),
                timelines.stream().mapToLong(Timeline::asFound).sum(),
                // Only gaps on the path to the newest timeline prevent a restore to the newest moment.
                paths.stream()
                        .limit(1)
                        .flatMap(List::stream)
                        .filter(gap -> gap.lost() != null && gap.after() == null)
                        .findFirst()
                        .orElse(null));
    }

    /**
     * Returns the segment at the end of a path if only a {@code .partial} file has it, and a recovery cannot use that file. The file is damaged, or its
     * history file is missing. Once a later timeline has a backup, the newest moment does not depend on the file.
     */
    private static Optional<LogSpan> unusablePartial(ArchivedPath path, Inventory system) {
        WalSegmentName last = path.spans().get(path.spans().size() - 1).last();
        return system.mayBePartial()
                .extent(path.timeline())
                .map(LogSpan::last)
                .filter(partial -> partial.compareTo(last) >= 0)
                .filter(partial -> system.keptBackups().stream()
                        .noneMatch(backup -> backup.timeline().compareTo(path.timeline()) > 0))
                .filter(partial -> new RecoveryReader(system)
                        .model(path.size())
                        .timelines()
                        .wal()
                        .broken()
                        .contains(partial))
                .map(partial -> new LogSpan(partial, partial));
    }
}
