package io.tidemark.pipeline.repository.catalog.recovery;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.log.Commits;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.segments.PartialSegments;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.timeline.Timelines;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Finds timelines that stayed in use after a newer one had begun. After a failover or a point-in-time recovery, all commits of the
 * old timeline are older than the new one, and the new one is production. If the old one has later commits, two servers ran side
 * by side: the newer timeline may be a trial. Only a person knows whose rows are right.
 */
public final class ParallelTimelines {

    private final Inventory system;
    private final Function<TimelineId, Optional<Instant>> unarchived;
    private final Timelines timelines;
    private final List<Header> backups;

    /**
     * A timeline that stayed in use.
     *
     * @param newer the timeline on the path that should have replaced it
     * @param begun when the newer one began
     * @param sign what shows that the timeline was in use after that, for messages
     */
    public record Parallel(TimelineId timeline, TimelineId newer, Instant begun, String sign) {

        @Override
        public String toString() {
            return "timeline " + newer.number() + " began at " + TargetTime.setting(begun) + ", but timeline "
                    + timeline.number() + " went on: " + sign;
        }
    }

    /** @param unarchived returns the last commit of a timeline that only the cluster has which a restore replaces */
    public ParallelTimelines(
            Inventory system, RecoveryModel model, Function<TimelineId, Optional<Instant>> unarchived) {

        this.system = system;
        this.unarchived = unarchived;
        this.timelines = model.timelines();
        this.backups = model.backups();
    }

    /** Returns the timelines that were in use beside a path, oldest first. Abandoned ones are left out. */
    public List<Parallel> beside(TimelinePath path) {
        TimelineStart start = new TimelineStart(system.objects(), system.system(), timelines.size());
        List<Parallel> found = new ArrayList<>();
        for (TimelineId timeline : new TreeSet<>(timelines.forksFrom(path))) {
            path.after(timeline)
                    .ifPresent(newer -> timelines
                            .known(newer)
                            .flatMap(start::atTheLatest)
                            .flatMap(begun -> useAfter(path, timeline, begun)
                                    .map(sign -> new Parallel(timeline, newer, begun, sign)))
                            .ifPresent(found::add));
        }
        return found;
    }

    /** Returns the commits that failovers on a path have left out. A recovery with a target leaves some out on purpose, and does not count. */
    public List<TimelinesInUse.LeftOut> leftOut(TimelinePath path) {
        List<TimelinesInUse.LeftOut> found = new ArrayList<>();
        for (TimelineId timeline : new TreeSet<>(timelines.forksFrom(path))) {
            Optional<Lsn> branch = path.leg(timeline).map(TimelinePath.Leg::end);
            long commits = branch.isEmpty()
                            || !await(StoredHistory.beganWithoutTarget(
                                    system.objects(),
                                    system.system(),
                                    path.after(timeline).orElseThrow()))
                    ? 0
                    : Commits.count(
                            system.log(timelines.size()),
                            timelines.beside(path, timeline).stream().toList(),
                            branch.get());
            if (commits > 0) {
                found.add(new TimelinesInUse.LeftOut(timeline, branch.orElseThrow(), commits));
            }
        }
        return found;
    }

    /** Throws {@link BranchUndecided} if another timeline was in use beside the path. */
    public void requireNone(TimelinePath path) {
        List<Parallel> found = beside(path);
        if (!found.isEmpty()) {
            throw undecided(path.timeline(), found, timelines.lines());
        }
    }

    /**
     * Returns the error that asks the user to choose.
     *
     * @param tree a line of text for each timeline
     */
    public static BranchUndecided undecided(TimelineId newest, List<Parallel> others, List<String> tree) {
        List<String> details =
                new ArrayList<>(others.stream().map(Parallel::toString).toList());
        details.addAll(tree);
        return new BranchUndecided(new RefusedForSafety(summary(newest, others), details, hint(newest, others)));
    }

    public static String summary(TimelineId newest, List<Parallel> others) {
        return "timelines "
                + others.stream().map(one -> "" + one.timeline().number()).collect(Collectors.joining(", ")) + " and "
                + newest.number()
                + " were in use at the same time, so the newest one may be a trial and not production";
    }

    public static String hint(TimelineId newest, List<Parallel> others) {
        return "choose the one whose rows you want: restore "
                + others.stream()
                        .map(one -> "--timeline " + one.timeline().number())
                        .collect(Collectors.joining(" or "))
                + " or --timeline " + newest.number()
                + ". To decide for good, stop the server that is not production, and name its timeline: `tidemark timeline --abandon N`";
    }

    /** Returns what shows that a timeline was in use after a time, beside the path. Empty if nothing does. */
    public Optional<String> useAfter(TimelinePath path, TimelineId timeline, Instant time) {
        return unarchived
                .apply(timeline)
                .filter(time::isBefore)
                .map(last -> "the old cluster's last commit is from " + TargetTime.setting(last))
                .or(() -> timelines
                        .beside(path, timeline)
                        .filter(span -> isArchivedAfter(span.last(), time))
                        .flatMap(span -> commitAfter(span, time)))
                .or(() -> backups.stream()
                        .filter(one -> one.origin() == BackupOrigin.PRIMARY
                                && one.timeline().equals(timeline))
                        .filter(one -> one.start().time().isAfter(time) && !path.contains(one))
                        .max(Comparator.comparing(Header::label))
                        .map(one -> "backup " + one.label() + " was taken on it"));
    }

    /** True also if that is not known. */
    private boolean isArchivedAfter(WalSegmentName segment, Instant time) {
        return new WalTimes(system.log(timelines.size()))
                .facts(segment)
                .flatMap(WalTimes::written)
                .map(time::isBefore)
                .orElse(true);
    }

    /**
     * A standby archives the segment of its branch point as a {@code .partial} file, after its promotion and with older commits only. While the
     * KMS is away, that file stays encrypted. A restore needs the key for it, and then looks at its commits.
     */
    private boolean isOfPromotionWithoutKey(ArchivedLog log, LogSpan span, WalSegmentName segment) {
        return segment.equals(span.first())
                && log.firstUnreadable(segment::equals, "", "")
                        .filter(KeysFailed.class::isInstance)
                        .isPresent()
                && await(new PartialSegments(system.objects(), system.system(), timelines.size())
                        .hasOnlyPartial(segment));
    }

    private Optional<String> commitAfter(LogSpan span, Instant time) {
        ArchivedLog log = system.log(timelines.size());
        Map.Entry<WalSegmentName, Instant> last = Commits.last(log, span).orElse(Map.entry(span.first(), Instant.MIN));
        if (last.getValue().isAfter(time)) {
            return Optional.of("its last commit is from " + TargetTime.setting(last.getValue()));
        }
        // A later segment that is damaged or cannot be decrypted may hold commits.
        return log.unreadable().keySet().stream()
                .filter(new LogSpan(last.getKey(), span.last())::contains)
                .filter(segment -> isArchivedAfter(segment, time) && !isOfPromotionWithoutKey(log, span, segment))
                .findFirst()
                .map(segment -> "WAL " + segment + " may hold later commits, and cannot be read");
    }
}
