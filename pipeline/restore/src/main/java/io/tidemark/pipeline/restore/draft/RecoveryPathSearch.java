package io.tidemark.pipeline.restore.draft;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.sequential;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.repository.catalog.holdings.TimelineMarks;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.recovery.ParallelTimelines;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryModel;
import io.tidemark.pipeline.repository.catalog.recovery.TimelineStart;
import io.tidemark.pipeline.repository.catalog.recovery.WalTimes;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.stops.GapCause;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.timeline.Timelines;
import io.tidemark.pipeline.repository.catalog.timeline.WalReach;
import io.tidemark.pipeline.restore.branch.BackupElsewhere;
import io.tidemark.pipeline.restore.branch.BranchChoice;
import io.tidemark.pipeline.restore.branch.WalBranch;
import io.tidemark.pipeline.restore.draft.ClusterReader.StoredCluster;
import io.tidemark.pipeline.restore.history.HistoryChoice;
import io.tidemark.pipeline.restore.history.Restorable;
import io.tidemark.pipeline.restore.history.TargetChoice;
import io.tidemark.pipeline.restore.history.WalSurvey;
import io.tidemark.pipeline.restore.log.EncryptedWalCheck;
import io.tidemark.pipeline.restore.log.LastTransaction;
import io.tidemark.pipeline.restore.log.ReplayedLog;
import io.tidemark.pipeline.restore.log.TargetSearch;
import io.tidemark.pipeline.restore.log.WalProof;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.request.RestoreSource;
import io.tidemark.pipeline.restore.unarchived.OldKeys;
import io.tidemark.pipeline.restore.unarchived.UnarchivedWal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Finds the draft of one repository: which backup the restore begins with, along which timelines recovery goes,
 * and how far the archived WAL reaches. One use.
 * <ol>
 * <li>{@link ClusterReader} reads which backups and timelines the repository has.
 * <li>{@link WalSurvey} adds the WAL that only the old cluster has, if the restore replaces one.
 * <li>{@link TargetChoice} chooses the timeline that holds the target, and the newest backup before the target.
 * <li>{@link BranchChoice} chooses between several contents of the same WAL segment, if the repository has such segments.
 * <li>{@link TargetSearch} finds the position of a transaction or a restore point in the WAL, if the target is one. The search
 * then goes back to step 3, with this position as the target.
 * <li>{@link WalProof} checks that all WAL up to the target is there.
 * <li>{@link StopSearch} finds the record at which recovery stops, so that this is not inside a DROP DATABASE.
 * </ol>
 */
public final class RecoveryPathSearch {
    private final RestoreSource source;
    private final Restorable system;
    private final RecoveryGoal goal;
    private final Destination destination;
    private final PrincipalKeys principals;
    private final OldKeys oldKeys;
    private final HistoryChoice histories;
    private final ClusterReader reader;
    private final Scheduler files;
    private final List<String> notes = new ArrayList<>();
    private final TimelineMarks marks;

    /**
     * @param principals asked only for WAL that is stored under pg_tde's encryption, if the repository does not have its
     *     internal keys
     * @param elsewhere returns what the other repositories say about abandoned timelines and branches
     */
    public RecoveryPathSearch(
            RestoreSource source,
            List<Restorable> systems,
            RestoreRequest request,
            PrincipalKeys principals,
            OldKeys oldKeys,
            Function<SystemIdentifier, TimelineMarks> elsewhere,
            Scheduler files) {
        this.files = files;
        this.oldKeys = oldKeys;

        this.source = source;
        this.system = ClusterReader.systemOf(source, request.goal(), systems);
        this.marks = system.marks().and(elsewhere.apply(system.system()));
        this.goal = system.follow(marks, request.goal());
        this.destination = request.destination();
        this.principals = principals;
        this.histories = new HistoryChoice(source, goal);
        this.reader = new ClusterReader(source, goal, histories, marks);
    }

    /** Reads the repository and writes nothing. Fails as {@code Restore.plan} says. */
    public Draft draft() {
        StoredCluster stored = reader.read(system);
        leaveOutOddSegments(stored);
        Lsn first =
                stored.backups().stream().map(Header::redo).min(Lsn::compareTo).orElseThrow();
        EncryptedWalCheck asFound = new EncryptedWalCheck(source, system.system(), principals);
        asFound.look(stored.system().asFound(), first, stored.segmentSize());
        stored.countOtherForms(asFound);
        StoredCluster cluster = withExactStarts(withOldWal(stored));
        system.addUnfinished(
                cluster.timelines().withAbandoned(marks.abandoned()),
                timeline -> timeline.equals(goal.timeline()) || goal.follow() == RecoveryGoal.Follow.CURRENT);
        return new DamageDetour(goal, draft(cluster, asFound))
                .avoiding(cluster.backups(), sound -> draft(cluster.withBackups(sound), asFound));
    }

    private Draft draft(StoredCluster cluster, EncryptedWalCheck asFound) {
        return timelineOfTransaction(cluster)
                .map(only ->
                        chooseAndCheck(cluster, goal.withTimeline(only), "the one that has the transaction", asFound))
                .orElseGet(() -> chooseAndCheck(cluster, goal, null, asFound));
    }

    /** Searches a transaction on each timeline that may have it, and returns the only one that does. Empty for other targets. */
    private Optional<TimelineId> timelineOfTransaction(StoredCluster cluster) {
        Timelines timelines = cluster.timelines().withAbandoned(marks.abandoned());
        List<TransactionPlace> places = new TargetChoice(timelines, cluster.backups(), goal)
                .searchedForTransaction().stream()
                        .map(timeline -> TransactionPlace.on(timeline, source, goal, cluster))
                        .toList();
        return places.isEmpty() ? Optional.empty() : TransactionPlace.only(places);
    }

    /** Adds the segments and timelines that only the cluster has which the restore replaces. */
    private StoredCluster withOldWal(StoredCluster cluster) {
        Header newest = cluster.backups().get(cluster.backups().size() - 1);
        UnarchivedWal found =
                new WalSurvey(destination, source, cluster.system(), newest, cluster.histories(), oldKeys, files).run();
        cluster.system().add(found, cluster.segmentSize());

        Map<TimelineId, StoredHistory> all = new HashMap<>(cluster.histories());
        all.putAll(found.timelines());
        return cluster.withHistories(all);
    }

    private void leaveOutOddSegments(StoredCluster cluster) {
        WalSegmentSize size = cluster.segmentSize();
        List<WalSegmentName> odd = cluster.system().leaveOut(size);
        if (!odd.isEmpty()) {
            notes.add("objects that are not WAL of this cluster, whose segments have " + size.bytes()
                    + " bytes, were left out: " + odd.get(0) + (odd.size() == 1 ? "" : " and others"));
        }
    }

    /**
     * Finds out when a timeline really began, if its history file was archived after the target's time. Archiving may have been
     * late, and then the target still belongs to this timeline.
     */
    private StoredCluster withExactStarts(StoredCluster cluster) {
        if (!(goal.target() instanceof RecoveryTarget.Time target)) {
            return cluster;
        }
        TimelineStart start =
                new TimelineStart(source.objects(), cluster.system().system(), cluster.segmentSize());
        Map<TimelineId, StoredHistory> all = new HashMap<>(cluster.histories());
        all.replaceAll((timeline, one) ->
                one.begun() != null && one.begun().isAfter(target.time()) ? start.exactly(one) : one);
        return cluster.withHistories(all);
    }

    /**
     * Chooses backup, timelines and WAL, and checks that they lead to the target.
     *
     * @param aimed the goal. Its target is a position if a transaction or a restore point was found in the WAL
     * @param why why the timeline in {@code aimed} was chosen; null if no timeline was chosen yet
     */
    private Draft chooseAndCheck(
            StoredCluster cluster, RecoveryGoal aimed, @Nullable String why, EncryptedWalCheck asFound) {
        Timelines timelines = cluster.timelines().withAbandoned(marks.abandoned());
        TargetChoice choosing = new TargetChoice(timelines, cluster.backups(), aimed);
        TargetChoice.Choice chosen = choosing.choose();
        TargetChoice.Choice choice =
                why == null ? chosen : new TargetChoice.Choice(chosen.backup(), chosen.path(), why);
        histories.requireDecided(choice.path(), choice.backup().timeline());
        WalReach reach = timelines.reach(choice.path(), choice.backup().redo());
        Lsn until = new WalProof(
                        aimed,
                        choice.backup(),
                        reach,
                        List.of(),
                        cluster.system().expiredWal())
                .until();
        choosing.presumed(chosen).ifPresent(path -> {
            new ParallelTimelines(
                            cluster.system().inventory(),
                            new RecoveryModel(timelines, cluster.backups()),
                            cluster.system().unarchived()::lastCommit)
                    .requireNone(path);
            new LeftOutCommits(source, cluster.system(), timelines, aimed).requireNone(path);
        });
        WalBranch branch;
        try {
            branch = new BranchChoice(source, aimed, cluster.system(), timelines, choice)
                    .along(reach, until)
                    .withHistories(histories.contents(choice.path()));
        } catch (BackupElsewhere elsewhere) {
            return withoutBackup(cluster, choice.backup(), aimed, why, asFound, elsewhere);
        }
        Lsn end = Collections.min(List.of(until, branch.wal().end(timelines.size())));
        Optional<WalSegmentName> anew = log(cluster, choice, branch)
                .firstBreak(timelines, choice.backup().redo(), end);
        if (anew.isPresent()) {
            system.wal().addBreak(anew.get());
            return chooseAndCheck(cluster, aimed, why, asFound);
        }
        Optional<Lsn> position = position(cluster, aimed.target(), choice, branch);
        return position.isPresent()
                ? chooseAndCheck(cluster, aimedAt(position.get(), choice), choice.why(), asFound)
                : withBackupBeforeStop(cluster, checked(cluster, aimed, timelines, choice, branch, asFound));
    }

    /** Plans with an earlier backup if recovery must stop before a DROP DATABASE that began before this backup ended. */
    private Draft withBackupBeforeStop(StoredCluster cluster, Draft draft) {
        Lsn instead = draft.stop().instead();
        if (instead == null || !instead.isBefore(draft.backup().stop().lsn())) {
            return draft;
        }
        // Aim at the mark itself, which the next search then finds again and stops before.
        RecoveryGoal atMark = aimedAt(instead, draft.choice()).withInclusion(RecoveryGoal.Inclusion.INCLUSIVE);
        try {
            return chooseAndCheck(cluster, atMark, draft.choice().why(), draft.asFound());
        } catch (RefusedForSafety noEarlierBackup) {
            return draft.with(draft.stop().withoutGoingBack());
        }
    }

    private RecoveryGoal aimedAt(Lsn position, TargetChoice.Choice choice) {
        return goal.withTarget(new RecoveryTarget.Position(position))
                .withTimeline(choice.path().timeline());
    }

    /**
     * Returns the position of a transaction or a restore point. Empty for other targets. Also empty if the target was not
     * found, but may lie in WAL that is missing.
     */
    private Optional<Lsn> position(
            StoredCluster cluster, RecoveryTarget target, TargetChoice.Choice choice, WalBranch branch) {
        if (!TargetSearch.isNeededFor(target)) {
            return Optional.empty();
        }
        TargetSearch search = new TargetSearch(
                log(cluster, choice, branch),
                cluster.redosOn(choice.path()),
                branch.wal().end(cluster.segmentSize()));
        Optional<Lsn> found = search.find(target);
        if (found.isEmpty()
                && branch.wal().through() != null
                && branch.wal().gaps().isEmpty()) {
            throw search.refusal(target);
        }
        return found;
    }

    private ReplayedLog log(StoredCluster cluster, TargetChoice.Choice choice, WalBranch branch) {
        return new ReplayedLog(source, cluster.system(), cluster.segmentSize(), choice.path(), branch);
    }

    /**
     * Plans with an earlier backup, because the chosen backup lies on another branch of the WAL. Refuses if the user has asked
     * for this backup.
     */
    private Draft withoutBackup(
            StoredCluster cluster,
            Header backup,
            RecoveryGoal aimed,
            @Nullable String why,
            EncryptedWalCheck asFound,
            BackupElsewhere elsewhere) {
        List<Header> others =
                cluster.backups().stream().filter(one -> !one.equals(backup)).toList();
        if (goal.backup() != null || others.isEmpty()) {
            throw new RefusedForSafety(
                    elsewhere.getMessage() + "; the target is on the other branch",
                    "choose an earlier backup, or the backup's own branch: --branch");
        }
        notes.add(elsewhere.getMessage() + ": an earlier backup is used");
        try {
            return chooseAndCheck(cluster.withBackups(others), aimed, why, asFound);
        } catch (RefusedForSafety refused) {
            throw new RefusedForSafety(
                    elsewhere.getMessage() + "; without it: " + refused.getMessage(),
                    refused.hint().orElse("choose the backup's own branch: --branch"),
                    refused);
        }
    }

    /** Checks that recovery can reach the target: no WAL is missing on the way, and encrypted segments can be opened. */
    private Draft checked(
            StoredCluster cluster,
            RecoveryGoal aimed,
            Timelines timelines,
            TargetChoice.Choice choice,
            WalBranch branch,
            EncryptedWalCheck asFound) {
        WalReach wal = branch.wal();
        Lsn end = wal.end(timelines.size());
        Optional<RuntimeException> unreadNext =
                cluster.system().unreadPartial(choice.path().segmentAt(end, timelines.size()));
        List<String> unusable = new ArrayList<>(asFound.unusable());
        unreadNext.ifPresent(why -> unusable.add(0, SystemWords.of(why)));
        WalSegmentName next = choice.path().segmentAt(end, timelines.size());
        if (system.wal().breaks().contains(next)) {
            unusable.add(0, "it is stored, but " + GapCause.BREAK.words());
        }
        WalProof proof = new WalProof(
                aimed, choice.backup(), wal, unusable, cluster.system().expiredWal());
        LastTransaction last = new LastTransaction(log(cluster, choice, branch), choice.backup(), end);
        proof.requireWithoutGap(last);
        proof.requireReadable(cluster.system()::unreadPartial);
        proof.requireAtLeast(
                goal.atLeast() instanceof RecoveryTarget.Time
                        ? last.knownUntil().orElse(null)
                        : null);
        StopSearch search = new StopSearch(log(cluster, choice, branch), aimed, choice.backup(), end);
        LastSegment newest = new LastSegment.Reader(source, cluster.system(), cluster.segmentSize(), branch, asFound)
                .read(choice.path(), goal.target());
        CorruptSegment corrupt = newest.corrupt();
        if (corrupt != null
                && search.find().replayEnd(end).isAfter(corrupt.segment().start(cluster.segmentSize()))) {
            throw corrupt.refusal(log(cluster, choice, branch), choice.backup());
        }
        Instant complete = last.completeUntil(goal.target(), newest.completeUntil());
        List<TimelineId> forks = timelines
                .forksOf(choice.path())
                .map(TimelinePath::timeline)
                .filter(fork -> !timelines.isAbandoned(fork))
                .toList();
        proof.requireTarget(complete, last.nearest(goal.target(), complete), choice.path(), forks);
        // A segment that was streamed to its end can be read without a key of pg_tde.
        List<WalSegmentName> closed = proof.replayed(asFound.segments(), choice.path()).stream()
                .filter(segment -> !cluster.isStreamed(segment))
                .toList();
        asFound.requireOpen(closed);
        var found = await(Mono.zip(sequential(last::known), sequential(search::find)));
        proof.requireRecordAtTarget(found.getT2());
        Instant lastCommit = lastCommitOfParent(cluster, timelines, choice, wal)
                .or(() -> found.getT1().map(LastTransaction.End::time))
                .orElse(null);
        return new Draft(
                source,
                cluster.system(),
                choice,
                timelines.lines(),
                wal,
                proof.end(),
                proof.until(),
                newest,
                lastCommit,
                asFound,
                branch,
                found.getT2(),
                notes(closed, branch, unreadNext));
    }

    /** Recovery goes on in the parent's segment. A commit that only ends there has begun in the WAL before it. */
    private static Optional<Instant> lastCommitOfParent(
            StoredCluster cluster, Timelines timelines, TargetChoice.Choice choice, WalReach wal) {
        if (!wal.gaps().isEmpty() || timelines.parentsCopy(choice.path()).isEmpty()) {
            return Optional.empty();
        }
        WalTimes times = new WalTimes(cluster.system().inventory().log(cluster.segmentSize()));
        List<LogSpan> before = wal.inheritedEnd() == null
                ? List.of()
                : timelines.along(choice.path(), choice.backup().redo(), wal.end(timelines.size()));
        return times.lastCommitOfParent(timelines, choice.path())
                .or(() -> times.lastCommit(before).filter(choice.backup().stop().time()::isBefore));
    }

    private List<String> notes(List<WalSegmentName> closed, WalBranch branch, Optional<RuntimeException> unreadNext) {
        List<String> all = new ArrayList<>(reader.notes());
        unreadNext.ifPresent(why -> all.add(SystemWords.of(why)));
        all.addAll(notes);
        all.addAll(branch.notes());
        marks.abandoned()
                .forEach(timeline -> all.add("timeline " + timeline.number()
                        + " is abandoned: a restore ends on it only if you ask for it"));
        if (!closed.isEmpty()) {
            all.add("WAL segments on the way that are stored under pg_tde's encryption: " + closed.size() + ", "
                    + closed.get(0)
                    + " first: archive-get decrypts them, and their keys are available here; `tidemark wal convert` stores them like"
                    + " all other segments");
        }
        return all;
    }
}
