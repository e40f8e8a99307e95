package io.tidemark.pipeline.restore.draft;

import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.cluster.ClusterVerdicts;
import io.tidemark.pipeline.repository.catalog.damage.Damage;
import io.tidemark.pipeline.repository.catalog.damage.KnownDamage;
import io.tidemark.pipeline.repository.catalog.heads.BackupHeads;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.timeline.WalReach;
import io.tidemark.pipeline.restore.branch.WalBranch;
import io.tidemark.pipeline.restore.history.CatalogReader;
import io.tidemark.pipeline.restore.history.Restorable;
import io.tidemark.pipeline.restore.history.TargetChoice;
import io.tidemark.pipeline.restore.log.EncryptedWalCheck;
import io.tidemark.pipeline.restore.log.RecoveryStop;
import io.tidemark.pipeline.restore.log.ReplayedLog;
import io.tidemark.pipeline.restore.request.RestoreSource;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * The first half of a plan, which {@code RecoveryPathSearch} makes for each repository: where the restore begins and how far
 * recovery can go.
 *
 * @param source the repository that the backup is read from
 * @param system everything that the repository has of the cluster
 * @param choice the backup, and the timelines from there to the target
 * @param tree all timelines of the cluster, one line of text for each
 * @param wal how far the archived WAL goes without a gap, from the redo position of the backup on
 * @param end how far recovery can go, with the WAL that lies in the backup itself
 * @param until recovery reaches the target before this position. The same as {@code end} if only the WAL tells where the
 *     target lies
 * @param newest what the last segment of {@code wal} says about itself
 * @param lastCommit when the last transaction in this WAL ended; null if none did, or if the WAL cannot be read
 * @param asFound all segments that are stored under pg_tde's encryption
 * @param branch which content recovery follows, if WAL was archived with several contents
 * @param stop the record at which recovery stops, as far as the archived WAL tells it
 * @param notes what the user should know
 */
public record Draft(
        RestoreSource source,
        Restorable system,
        TargetChoice.Choice choice,
        List<String> tree,
        WalReach wal,
        Lsn end,
        Lsn until,
        LastSegment newest,
        @Nullable Instant lastCommit,

        EncryptedWalCheck asFound,
        WalBranch branch,
        RecoveryStop stop,
        List<String> notes) {
    public Draft {
        tree = List.copyOf(tree);
        notes = List.copyOf(notes);
    }

    Draft with(RecoveryStop other) {
        return new Draft(
                source, system, choice, tree, wal, end, until, newest, lastCommit, asFound, branch, other, notes);
    }

    Draft noting(String note) {
        return new Draft(
                source,
                system,
                choice,
                tree,
                wal,
                end,
                until,
                newest,
                lastCommit,
                asFound,
                branch,
                stop,
                Stream.concat(notes.stream(), Stream.of(note)).toList());
    }

    /** Returns the position after the last record that recovery reads, as far as that is known. */
    public Lsn replayEnd() {
        return stop.replayEnd(until.isBefore(walEnd()) ? until : walEnd());
    }

    /** Returns the segments on the way that the repository remembers as damaged. */
    List<Damage> damagedWal() {
        return damagedWalBefore(replayEnd());
    }

    /** Whether any segment after the backup is known to be damaged, even if the target lies before it. */
    public boolean hasDamagedWal() {
        return newest.corrupt() != null || !damagedWalBefore(walEnd()).isEmpty();
    }

    private List<Damage> damagedWalBefore(Lsn limit) {
        WalSegmentSize size = segmentSize();
        return system.inventory().recordedDamage().findings().stream()
                .map(KnownDamage.Finding::damage)
                .filter(damage -> {
                    WalSegmentName segment = damage.object().walSegment();
                    return segment != null
                            && segment.fits(size)
                            && segment.end(size).isAfter(backup().redo())
                            && segment.start(size).isBefore(limit)
                            && path().segmentAt(segment.start(size), size).equals(segment);
                })
                .toList();
    }

    /** Whether the repository remembers damage in something that this draft needs. */
    public boolean meetsDamage() {
        return system.inventory().recordedDamage().affects(backup().label())
                || !damagedWal().isEmpty()
                || badBlocks() > 0
                || verdict().incomplete() != null;
    }

    /** Returns whether the backup holds a whole cluster. */
    public ClusterVerdicts.Verdict verdict() {
        return system.inventory().through(source.objects()).whole().of(backup());
    }

    /** Returns how many bad blocks the backup has found in the server's files. */
    long badBlocks() {
        return system.inventory().heads().totals(source.objects(), List.of(backup().label())).values().stream()
                .mapToLong(BackupHeads.Totals::badBlocks)
                .sum();
    }

    /** The timelines that recovery goes along. */
    public TimelinePath path() {
        return choice.path();
    }

    public WalSegmentSize segmentSize() {
        return backup().cluster().segmentSize();
    }

    /** Returns a new reader of the WAL that recovery replays. */
    public ReplayedLog log() {
        return new ReplayedLog(source, system, segmentSize(), path(), branch);
    }

    /** The end of the WAL that is there without a gap, not counting the WAL in the backup itself. */
    public Lsn walEnd() {
        return wal.end(segmentSize());
    }

    /** Returns whether recovery along this draft passes the end of another one. */
    public boolean passesEndOf(Draft other) {
        return path().contains(new WalLocation(other.path().timeline(), other.end));
    }

    /** Emits the lines of the backup's manifest, which each subscription reads again. */
    public Flux<ManifestLine> manifest() {
        return new CatalogReader(source).manifest(system.system(), backup().label());
    }

    /** Returns how much WAL recovery replays, at most. */
    public long replayedBytes() {
        return Math.max(0, stop().position().orElse(until()).distanceFrom(backup().redo()));
    }

    public Header backup() {
        return choice.backup();
    }

    /** Returns the last segment up to which the repository alone has the WAL. Null if it lacks the first one. */
    public @Nullable WalSegmentName archivedThrough() {
        return system.unarchived().archivedThrough(wal, path(), segmentSize());
    }

    /**
     * Returns the branch point if the new timeline has no WAL in the archive yet, and the old one has WAL after that point. Recovery must not
     * replay that WAL. Empty if neither this repository nor the old cluster has such WAL.
     */
    public Optional<Lsn> branchPoint() {
        WalSegmentSize size = segmentSize();
        WalSegmentName missing = choice.path().segmentAt(wal.end(size), size);
        WalSegmentName through = wal.through();
        TimelineId at = through == null ? backup().timeline() : through.timeline();
        return choice.path().legs().stream()
                .filter(leg -> leg.timeline().compareTo(at) >= 0
                        && leg.timeline().compareTo(missing.timeline()) < 0
                        && goesOnIn(missing.withTimeline(leg.timeline()), requireNonNull(leg.end())))
                .reduce((older, newer) -> newer)
                .flatMap(leg -> Optional.ofNullable(leg.end()));
    }

    /** Returns the segments of the earlier timelines that end at {@link #branchPoint}, in which that point lies. */
    public Stream<WalSegmentName> segmentsAtBranchPoint() {
        return branchPoint().stream()
                .flatMap(point -> path().legs().stream()
                        .filter(leg -> point.equals(leg.end()))
                        .map(leg -> WalSegmentName.of(leg.timeline(), point, segmentSize())));
    }

    /** Whether recovery would get WAL from behind a branch point in this segment. archive-get also delivers one that is streamed in part. */
    private boolean goesOnIn(WalSegmentName segment, Lsn branch) {
        return system.wal().contains(segment)
                && system.wal().unfinishedEnd(segment).map(branch::isBefore).orElse(true);
    }

    /** Whether streamed pieces hold the last WAL, on any timeline of the path. */
    public boolean endsInPieces() {
        Lsn last = wal.lastPosition(segmentSize());
        return path().legs().stream()
                .map(leg -> WalSegmentName.of(leg.timeline(), last, segmentSize()))
                .anyMatch(segment -> system.isStreamed(segment, last, segmentSize()));
    }

    /** Returns {@link #archivedThrough}, without a last segment of which only the beginning is stored. */
    public @Nullable WalSegmentName completeThrough() {
        WalSegmentName through = archivedThrough();
        if (through == null || system.wal().unfinishedEnd(through).isEmpty()) {
            return through;
        }
        return through.equals(wal.first())
                ? null
                : path().segmentAt(through.start(segmentSize()).plus(-1), segmentSize());
    }
}
