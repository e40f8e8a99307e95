package io.tidemark.pipeline.restore.branch;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.repository.catalog.layout.BranchName;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.recovery.BranchUndecided;
import io.tidemark.pipeline.repository.catalog.segments.ChosenBranch;
import io.tidemark.pipeline.repository.catalog.stops.GapCause;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.timeline.WalReach;
import io.tidemark.pipeline.restore.branch.WalBranches.Branch;
import io.tidemark.pipeline.restore.branch.WalBranches.Level;
import io.tidemark.pipeline.restore.branch.WalBranches.Piece;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.sinks.ObjectName;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Decides which branch a restore follows, after all segments with several contents were read. */
final class BranchDecision {
    private final Header backup;
    private final TimelinePath path;
    private final BranchReading reading;
    private final WalBranches tree;
    private final NavigableSet<Lsn> twice;
    private final WalSegmentSize size;
    private final List<BranchName> asked;
    private final RecoveryTarget target;

    /**
     * @param reading what was found in the segments
     * @param twice the beginnings of segments on the path that have several contents
     * @param asked the names that the user has given, without those after the target
     */
    BranchDecision(
            Header backup,
            TimelinePath path,
            BranchReading reading,
            WalBranches tree,
            NavigableSet<Lsn> twice,
            List<BranchName> asked,
            RecoveryTarget target) {
        this.backup = backup;
        this.path = path;
        this.reading = reading;
        this.tree = tree;
        this.twice = twice;
        this.size = backup.cluster().segmentSize();
        this.asked = asked;
        this.target = target;
    }

    /** Throws what {@link BranchChoice#along} fails with. */
    WalBranch decide(WalReach wal) {
        if (tree.levels().isEmpty()) {
            return WalBranch.only(wal, List.of());
        }
        List<Branch> all =
                tree.branches().stream().filter(this::leadsToLaterTimelines).toList();
        if (all.isEmpty()) {
            throw missingOrigin();
        }
        TimelineId newest = all.stream()
                .map(BranchDecision::end)
                .max(Comparator.naturalOrder())
                .orElseThrow();
        requireOrigin(newest);
        List<Branch> asAsked = all.stream()
                .filter(branch -> asked.stream().allMatch(branch::passes))
                .toList();
        List<Branch> fitting =
                asAsked.stream().filter(branch -> end(branch).equals(newest)).toList();
        if (fitting.isEmpty()) {
            throw notFound(newest, asAsked, all);
        }
        if (fitting.size() > 1 && endsBeforeTheyPart(fitting)) {
            return WalBranch.only(
                    wal, List.of("WAL after the target was written more than once; this restore does not need it"));
        }
        if (fitting.size() > 1 || asked.isEmpty() && hidesAnother(newest)) {
            throw new BranchUndecided(new BranchText(reading, size).refusal(fitting, unreadable()));
        }
        Branch branch = fitting.get(0);
        requireNoneBeginsAnew(branch);
        Level end = tree.levels().get(tree.levels().size() - 1);
        if (isReadFromOlderTimeline(end) && !branch.last().level().equals(end)) {
            throw missingOrigin();
        }
        requireReadable(branch);
        requireBackup(branch);
        return made(wal, branch, all.size() == 1);
    }

    /**
     * Returns whether recovery reads an older timeline's file here, because the newer timeline begins in this segment and has
     * no file yet.
     */
    private boolean isReadFromOlderTimeline(Level level) {
        return !path.segmentAt(level.start(), size).equals(level.file());
    }

    /** A content that continues nothing is on no branch. Its server may be production all the same, and has commits that no recovery reaches. */
    private void requireNoneBeginsAnew(Branch branch) {
        for (Piece loose : tree.loose()) {
            Level level = loose.level();
            boolean isLeftBehind = end(branch).equals(path.timeline())
                    && !end(branch).equals(level.file().timeline());
            if (asked.isEmpty() && isDisputed(level) && !isLeftBehind && !endsBefore(branch, level)) {
                throw new IntegrityFailed(
                        "missing on the way to the target: the WAL before "
                                + loose.content().name() + ", which " + GapCause.BREAK.words()
                                + ". No backup leads to its commits",
                        "if its server is production, promote it and take a backup (docs/recover/branches.md). The WAL from before: --branch "
                                + name(branch));
            }
        }
    }

    /** Recovery to a time ends at the first later transaction. */
    private boolean endsBefore(Branch branch, Level level) {
        return target instanceof RecoveryTarget.Time time
                && branch.pieces().stream()
                        .filter(piece -> piece.level().start().isBefore(level.start()))
                        .map(piece -> reading.look(piece.content()).lastTransaction())
                        .anyMatch(last -> last != null && last.isAfter(time.time()));
    }

    private IntegrityFailed missingOrigin() {
        return new IntegrityFailed(
                "missing on the way to the target: the WAL that timeline "
                        + path.timeline().number()
                        + " continues from. The archived WAL at that position was written by another server, or by this one before it was set"
                        + " back in time",
                "it is there as soon as the first segment of the new timeline is archived; --timeline with an older one's number"
                        + " restores that one");
    }

    private boolean leadsToLaterTimelines(Branch branch) {
        return branch.pieces().stream()
                .noneMatch(piece -> reading.look(piece.content()).passesSwitch());
    }

    /**
     * Returns whether recovery ends before the branches part. Recovery to a time ends at the first later transaction, so one of
     * these in the common part is enough.
     */
    private boolean endsBeforeTheyPart(List<Branch> branches) {
        Branch any = branches.get(0);
        return endsBefore(any, any.pieces().get(BranchText.fork(branches)).level());
    }

    private static TimelineId end(Branch branch) {
        return branch.last().level().file().timeline();
    }

    /**
     * Fails if a later timeline begins with WAL that continues none of the contents. No branch of the older timeline leads to
     * it then.
     */
    private void requireOrigin(TimelineId newest) {
        Optional<Piece> orphan = tree.loose().stream()
                .filter(piece -> piece.level().file().timeline().compareTo(newest) > 0)
                .findFirst();
        if (orphan.isPresent()) {
            WalSegmentName file = orphan.get().level().file();
            throw new IntegrityFailed(
                    "missing on the way to the target: the WAL before " + file
                            + ". The stored WAL at that position was written by"
                            + " another server, or by this one before it was set back in time",
                    "another repository may have it; or choose an older timeline with --timeline");
        }
    }

    private RefusedForSafety notFound(TimelineId newest, List<Branch> asAsked, List<Branch> all) {
        String names =
                String.join(", ", asked.stream().map(BranchName::toString).toList());
        if (!asAsked.isEmpty()) {
            TimelineId older = end(asAsked.get(0));
            return new RefusedForSafety(
                    "timeline " + newest.number() + " does not go on from branch " + names,
                    "--timeline " + older.number() + " restores that branch to its end");
        }
        return new RefusedForSafety(
                "no WAL on the way to the target belongs to branch " + names,
                new BranchText(reading, size).lines(all),
                "choose one of these, or omit --branch");
    }

    /** Returns the contents that cannot be read. It is not known which WAL continued them. */
    private List<Piece> unreadable() {
        return tree.levels().stream()
                .filter(level -> level.contents().size() > 1)
                .flatMap(level -> level.contents().stream().map(content -> new Piece(level, content)))
                .filter(piece -> reading.look(piece.content()).damage() != null)
                .toList();
    }

    private boolean hidesAnother(TimelineId newest) {
        return unreadable().stream()
                .anyMatch(piece -> piece.level().file().timeline().equals(newest));
    }

    private void requireReadable(Branch branch) {
        for (Piece piece : branch.pieces()) {
            Throwable damage = reading.look(piece.content()).damage();
            if (damage != null) {
                throw new IntegrityFailed(
                        "WAL " + piece.level().file() + " on the way to the target cannot be used: "
                                + damage.getMessage(),
                        "you can restore to an earlier point: --lsn with a position before "
                                + piece.level().start(),
                        damage);
            }
        }
    }

    /**
     * Checks that the backup was made on this branch. Files of one branch with WAL of another would give a cluster that never
     * existed.
     */
    private void requireBackup(Branch branch) {
        Lsn end = backup.stop().lsn().plus(-1).alignedDown(size.bytes());
        Optional<Piece> piece = branch.at(end);
        boolean isBeyond = branch.last().level().start().isBefore(end);
        boolean isOther = piece.isPresent()
                && twice.contains(end)
                && !reading.look(piece.get().content()).endsBackup();
        if (isBeyond || isOther) {
            throw new BackupElsewhere(
                    "backup " + backup.label() + " was made on another branch of WAL, which diverges at "
                            + backup.stop().lsn() + "");
        }
    }

    private WalBranch made(WalReach wal, Branch branch, boolean only) {
        Piece last = branch.last();
        boolean whole = last.level().equals(tree.levels().get(tree.levels().size() - 1));
        boolean disputed = isDisputed(last.level());
        SortedMap<String, String> contents = new TreeMap<>();
        Map<WalSegmentName, ObjectName> objects = new TreeMap<>();
        for (Piece piece : branch.pieces()) {
            if (isDisputed(piece.level()) || piece.content().isRival()) {
                contents.put(piece.content().file(), piece.content().sha256());
                objects.put(piece.level().file(), piece.content().object());
            }
        }
        if (only && contents.isEmpty()) {
            return WalBranch.only(wal, List.of());
        }
        ChosenBranch chosen = new ChosenBranch(
                contents, whole && !disputed ? null : last.level().file());
        return new WalBranch(
                whole ? wal : cut(wal, last.level()),
                chosen,
                objects,
                name(branch),
                last.content()
                                .file()
                                .equals(String.valueOf(
                                        whole ? wal.through() : last.level().file()))
                        ? last.content().written()
                        : null,
                asked.isEmpty() ? "the one that timeline " + path.timeline().number() + " goes on from" : "as asked",
                List.of());
    }

    private static boolean isDisputed(Level level) {
        return level.contents().size() > 1;
    }

    private static BranchName name(Branch branch) {
        return branch.pieces().stream()
                .filter(piece -> isDisputed(piece.level()) || piece.content().isRival())
                .findFirst()
                .orElse(branch.last())
                .content()
                .name();
    }

    /**
     * Ends the WAL where the branch ends, because later segments belong to another branch. If segments are missing between the
     * two, this is not known, and they are reported as a gap.
     */
    private WalReach cut(WalReach wal, Level last) {
        Lsn end = last.start().plus(size.bytes());
        List<WalReach.Gap> gaps = tree.loose().stream()
                .map(Piece::level)
                .map(Level::start)
                .filter(start -> start.isAfter(end))
                .min(Comparator.naturalOrder())
                .map(start -> new WalReach.Gap(path.segmentAt(end, size), path.segmentAt(start.plus(-1), size)))
                .stream()
                .toList();
        long segments = Long.divideUnsigned(end.distanceFrom(wal.first().start(size)), size.bytes());
        long stored = wal.segments() == 0 ? 0 : wal.storedBytes() / wal.segments() * segments;
        return new WalReach(wal.first(), last.file(), segments, stored, gaps, null, null);
    }
}
