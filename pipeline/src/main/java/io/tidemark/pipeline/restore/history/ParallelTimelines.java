package io.tidemark.pipeline.restore.history;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.catalog.StoredSegments;
import io.tidemark.pipeline.catalog.Unreadable;
import io.tidemark.pipeline.catalog.log.ArchivedLog;
import io.tidemark.pipeline.catalog.log.LogSpan;
import io.tidemark.pipeline.catalog.log.SegmentLog;
import io.tidemark.pipeline.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.failure.KeysFailed;
import io.tidemark.pipeline.failure.RefusedForSafety;
import io.tidemark.pipeline.restore.RestoreSource;
import io.tidemark.pipeline.restore.branch.BranchUndecided;
import io.tidemark.pipeline.restore.time.TargetTime;
import io.tidemark.pipeline.wal.log.LogFacts;
import io.tidemark.pipeline.wal.rmgr.MainData;
import io.tidemark.pipeline.wal.rmgr.XactData;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds timelines that stayed in use after a newer one had begun. After a failover or a point-in-time recovery, all commits of the
 * old timeline are older than the new one, and the new one is production. If the old one has later commits, two servers ran side
 * by side: the newer timeline may be a trial. Only a person knows whose rows are right.
 */
public final class ParallelTimelines {

    private final RestoreSource source;
    private final Inventory.OfSystem system;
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

    public ParallelTimelines(
            RestoreSource source, Inventory.OfSystem system, Timelines timelines, List<Header> backups) {
        this.source = source;
        this.system = system;
        this.timelines = timelines;
        this.backups = List.copyOf(backups);
    }

    /** Emits the timelines that were in use beside a path, oldest first. Abandoned ones are left out. */
    public Mono<List<Parallel>> beside(TimelinePath path) {
        return Flux.fromIterable(new TreeSet<>(timelines.forksFrom(path)))
                .transform(inTurn(timeline -> parallel(path, timeline), 1))
                .collectList();
    }

    /** Fails with {@link BranchUndecided} if another timeline was in use beside the path. */
    public Mono<Void> requireNone(TimelinePath path) {
        return beside(path)
                .filter(found -> !found.isEmpty())
                .flatMap(found -> Mono.error(undecided(path.timeline(), found, timelines.lines())));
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
                + ". To decide for good, stop the server that is not production, and name its timeline: tidemark timeline --abandon N";
    }

    private Mono<Parallel> parallel(TimelinePath path, TimelineId timeline) {
        return Mono.justOrEmpty(path.after(timeline))
                .flatMap(newer -> begun(newer)
                        .flatMap(begun -> useAfter(path, timeline, begun)
                                .map(sign -> new Parallel(timeline, newer, begun, sign))));
    }

    /** Emits a time at which the timeline had begun for certain, as early as possible. */
    private Mono<Instant> begun(TimelineId timeline) {
        return Mono.justOrEmpty(timelines.known(timeline))
                .flatMap(known -> new TimelineStart(source, system.system(), timelines.size()).atTheLatest(known));
    }

    /** Emits what shows that a timeline was in use after a time, beside the path. Empty if nothing does. */
    Mono<String> useAfter(TimelinePath path, TimelineId timeline, Instant time) {
        Optional<String> backup = backups.stream()
                .filter(one ->
                        one.origin() == BackupOrigin.PRIMARY && one.timeline().equals(timeline))
                .filter(one -> one.start().time().isAfter(time))
                .filter(one ->
                        !path.contains(new WalLocation(timeline, one.stop().lsn())))
                .max(Comparator.comparing(Header::label))
                .map(one -> "backup " + one.label() + " was taken on it");
        Optional<Instant> unarchived = system.unarchived().lastCommit(timeline).filter(time::isBefore);
        if (unarchived.isPresent()) {
            return Mono.just("the old cluster's last commit is of " + TargetTime.setting(unarchived.get()));
        }
        return Mono.justOrEmpty(timelines.beside(path, timeline))
                .filterWhen(span -> isArchivedAfter(span.last(), time))
                .flatMap(span -> commitAfter(span, time))
                .switchIfEmpty(Mono.justOrEmpty(backup));
    }

    /** True also if that is not known. */
    private Mono<Boolean> isArchivedAfter(WalSegmentName segment, Instant time) {
        return new StoredSegments(source.objects(), system.system())
                .find(segment)
                .flatMap(form -> new CatalogReader(source).written(form.name().objectName()))
                .map(time::isBefore)
                .onErrorReturn(Unreadable::isAboutOneObject, true);
    }

    /** The last commit in a segment. */
    private record Commit(WalSegmentName segment, Instant time) {}

    private Mono<String> commitAfter(LogSpan span, Instant time) {
        ArchivedLog log = new ArchivedLog(source.objects(), system.system(), timelines.size());
        return log.search(
                        List.of(span),
                        LogSpan.Order.NEWEST_FIRST,
                        facts -> facts.isCut(LogFacts.Part.ENDS)
                                || facts.ends() != null && facts.ends().commits() > 0)
                .transform(inTurn(found -> lastCommit(log, found), 1))
                .next()
                .defaultIfEmpty(new Commit(span.first(), Instant.MIN))
                .flatMap(last -> last.time().isAfter(time)
                        ? Mono.just("its last commit is of " + TargetTime.setting(last.time()))
                        : unread(log, new LogSpan(last.segment(), span.last()), time));
    }

    private static Mono<Commit> lastCommit(ArchivedLog log, SegmentLog found) {
        LogFacts.Ends ends = found.facts().ends();
        if (ends != null && ends.aborts() == 0 && !found.facts().isCut(LogFacts.Part.ENDS)) {
            return Mono.just(new Commit(found.segment(), ends.to()));
        }
        AtomicReference<Instant> last = new AtomicReference<>(Instant.MIN);
        return log.records(found.segment(), record -> {
                    if (MainData.of(record) instanceof XactData.Commit commit) {
                        last.accumulateAndGet(commit.completion().time(), (a, b) -> a.isAfter(b) ? a : b);
                    }
                })
                .then(Mono.fromSupplier(last::get))
                .onErrorReturn(
                        why -> Unreadable.isAboutOneObject(why) || why instanceof KeysFailed,
                        ends == null ? Instant.MIN : ends.to())
                .filter(time -> time.isAfter(Instant.MIN))
                .map(time -> new Commit(found.segment(), time));
    }

    /** Emits a doubt if a late segment is damaged or cannot be decrypted, because it may hold commits. */
    private Mono<String> unread(ArchivedLog log, LogSpan late, Instant time) {
        return Flux.fromIterable(log.unreadable().keySet())
                .filter(segment -> segment.compareTo(late.first()) >= 0 && segment.compareTo(late.last()) <= 0)
                .filterWhen(segment -> isArchivedAfter(segment, time))
                .next()
                .map(segment -> "WAL " + segment + " may hold later commits, and cannot be read");
    }
}
