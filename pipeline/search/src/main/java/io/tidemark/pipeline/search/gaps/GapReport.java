package io.tidemark.pipeline.search.gaps;

import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.Timeline;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryModel;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.stops.GapCause;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.timeline.Timelines;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import io.tidemark.pipeline.search.find.ArchivedPath;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The gaps in the WAL of one cluster.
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

    /** So many gaps of a path are described. */
    private static final int MOST_GAPS = 20;

    public GapReport {
        gaps = List.copyOf(gaps);
    }

    /**
     * Returns what is missing; empty if the repository has no WAL.
     *
     * @param wanted the cluster's system identifier; null for the newest cluster that has WAL
     */
    public static Optional<GapReport> of(Repository repository, @Nullable SystemIdentifier wanted) {
        return awaitOptional(ArchivedLog.of(repository, wanted))
                .map(log -> of(
                        new WalView(new Inventory(repository, log.system())).withCertainGaps(repository),
                        log.segmentSize(),
                        any -> true));
    }

    /**
     * Does the same for a system that is listed already.
     *
     * @param mayAsk the segments that may be asked if the index lacks them
     */
    public static Optional<GapReport> of(Repository repository, WalView view, Predicate<WalSegmentName> mayAsk) {
        return Optional.ofNullable(view.system().segmentSize())
                .map(size -> of(view.withCertainGaps(repository), size, mayAsk));
    }

    private static GapReport of(WalView view, WalSegmentSize size, Predicate<WalSegmentName> mayAsk) {
        Inventory system = view.system();
        RecoveryModel model = view.model(size);
        view.examine(model.timelines(), mayAsk.and(view::mayAsk));
        List<Header> sound = view.sound(model).backups();
        ArchivedLog log = view.log(size).ofListed(model.timelines().wal()::contains);
        Map<WalSegmentName, WalGap> shown = new TreeMap<>();
        Set<WalSegmentName> seen = new HashSet<>();
        WalGap blocking = null;
        long more = 0;
        List<ArchivedPath> paths = withNewest(ArchivedPath.all(log, system, view.spans(size)), view, model, sound);
        for (ArchivedPath path : paths) {
            Lsn from = path.spans().get(0).first().start(size);
            // Only gaps on the path to the newest timeline prevent a restore to the newest moment.
            Lsn newest = sound.stream()
                    .filter(backup -> path.equals(paths.get(0)) && path.contains(backup))
                    .map(Header::redo)
                    .max(Comparator.naturalOrder())
                    .orElse(LogSpan.END);
            int count = 0;
            for (WalView.Gap gap : view.gaps(model, TimelinePath.of(path.history()), from)) {
                boolean mayBlock =
                        blocking == null && gap.span().last().end(size).isAfter(newest);
                if (isBeforeAll(gap, from, size) || !seen.add(gap.span().first())) {
                    continue;
                }
                if (count++ >= MOST_GAPS && !mayBlock) {
                    more += gap.span().count(size);
                    continue;
                }
                WalGap described = WalGap.of(gap, path, log, sound);
                shown.put(described.first(), described);
                blocking = mayBlock && described.lost() != null && described.after() == null ? described : blocking;
            }
        }
        long closed = system.timelines().stream().mapToLong(Timeline::asFound).sum();
        return new GapReport(system.system(), List.copyOf(shown.values()), more, closed, blocking);
    }

    /** A restore follows the newest timeline also if that has no WAL yet. Its history file proves that all WAL before it was written. */
    private static List<ArchivedPath> withNewest(
            List<ArchivedPath> paths, WalView view, RecoveryModel model, List<Header> sound) {
        Timelines timelines = model.timelines();
        Map<TimelineId, LogSpan> stored =
                view.spans(timelines.size()).stream().collect(Collectors.toMap(LogSpan::timeline, span -> span));
        Stream<ArchivedPath> withoutWal = timelines.newestFirst().stream()
                .filter(timeline -> !timelines.isAbandoned(timeline))
                .takeWhile(timeline -> !stored.containsKey(timeline))
                .flatMap(timeline -> timelines.known(timeline).stream())
                .map(StoredHistory::history)
                .map(history -> new ArchivedPath(
                        history,
                        TimelinePath.of(history).stored(stored, timelines.size()),
                        List.of(),
                        timelines.size()))
                .filter(path -> !path.spans().isEmpty() && sound.stream().anyMatch(path::contains));
        // A gap on that timeline itself is a damaged .partial file of its parent, and the parent's path names that
        // file.
        return Stream.concat(
                        withoutWal
                                .limit(1)
                                .filter(path -> view
                                        .gaps(
                                                model,
                                                TimelinePath.of(path.history()),
                                                path.spans().get(0).first().start(path.size()))
                                        .stream()
                                        .noneMatch(gap -> gap.span().timeline().equals(path.timeline()))),
                        paths.stream())
                .toList();
    }

    /** The oldest stored segment may be a timeline's last one, in whose place recovery reads that of the next timeline. */
    private static boolean isBeforeAll(WalView.Gap gap, Lsn from, WalSegmentSize size) {
        return gap.cause() == GapCause.EXPIRED && gap.span().first().start(size).equals(from);
    }
}
