package io.tidemark.pipeline.restore.branch;

import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import io.tidemark.pipeline.restore.branch.WalBranches.Branch;
import io.tidemark.pipeline.restore.branch.WalBranches.Piece;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Describes the branches, so that the user can choose one. */
final class BranchText {
    private final BranchReading reading;
    private final WalSegmentSize size;

    BranchText(BranchReading reading, WalSegmentSize size) {
        this.reading = reading;
        this.size = size;
    }

    /** @param unreadable contents that cannot be read, so that it is not known which WAL continued them */
    RefusedForSafety refusal(List<Branch> branches, List<Piece> unreadable) {
        Piece fork = unreadable.isEmpty() || branches.size() > 1
                ? branches.get(0).pieces().get(fork(branches))
                : unreadable.get(0);
        List<String> lines = new ArrayList<>(lines(branches));
        for (Piece piece : unreadable) {
            lines.add(piece.content().object() + " cannot be read: "
                    + Objects.requireNonNull(reading.look(piece.content()).damage())
                            .getMessage());
        }
        return new RefusedForSafety(
                "WAL on the way to the target was written more than once, as repository \"" + reading.repository()
                        + "\" shows, from segment "
                        + fork.level().file() + " (" + fork.level().start()
                        + ") on: a server was set back in time, for example by a snapshot of its machine, or two servers wrote one timeline",
                lines,
                "choose the branch whose rows you want, as a whole: --branch with one of these names; each can be restored"
                        + " into a directory of its own and compared. Earlier WAL is the same in all of them: --lsn with a position before "
                        + fork.level().start() + ". To decide for good: `tidemark timeline --keep-branch NAME`");
    }

    /** Returns one line for each content with which a branch begins to differ. */
    List<String> lines(List<Branch> branches) {
        int fork = fork(branches);
        Map<Piece, List<Branch>> parts = new LinkedHashMap<>();
        branches.forEach(branch -> parts.computeIfAbsent(
                        branch.pieces().get(Math.min(fork, branch.pieces().size() - 1)), piece -> new ArrayList<>())
                .add(branch));
        return parts.entrySet().stream()
                .map(part -> line(part.getKey(), part.getValue()))
                .toList();
    }

    /** Returns how many segments all branches have in common. */
    static int fork(List<Branch> branches) {
        int shortest = branches.stream()
                .mapToInt(branch -> branch.pieces().size())
                .min()
                .orElseThrow();
        int at = 0;
        while (at < shortest - 1 && isCommon(branches, at)) {
            at++;
        }
        return at;
    }

    private static boolean isCommon(List<Branch> branches, int at) {
        return branches.stream()
                        .map(branch -> branch.pieces().get(at))
                        .distinct()
                        .count()
                == 1;
    }

    private String line(Piece first, List<Branch> branches) {
        Branch longest = branches.stream()
                .max(Comparator.comparing(branch -> branch.last().level().start()))
                .orElseThrow();
        Piece last = longest.last();
        long segments = Long.divideUnsigned(
                        last.level().start().distanceFrom(first.level().start()), size.bytes())
                + 1;
        StringBuilder line = new StringBuilder(first.content().name().toString());
        line.append(first.content().isRival() ? ": refused, and kept as conflicting WAL; " : ": stored first; ");
        line.append(segments)
                .append(
                        segments == 1
                                ? " segment"
                                : " segments to " + last.level().file());
        line.append(", archived by node ").append(first.content().node());
        Optional.ofNullable(first.content().written())
                .ifPresent(from -> line.append(" from ").append(TargetTime.setting(from)));
        Optional.ofNullable(last.content().written())
                .filter(to -> !to.equals(first.content().written()))
                .ifPresent(to -> line.append(" to ").append(TargetTime.setting(to)));
        lastTransaction(first, longest)
                .ifPresent(time -> line.append("; last transaction at ").append(TargetTime.setting(time)));
        if (branches.size() > 1) {
            line.append("; parts again in ").append(branches.size()).append(" later");
        }
        return line.toString();
    }

    private Optional<Instant> lastTransaction(Piece first, Branch branch) {
        return branch.pieces().stream()
                .filter(piece -> !piece.level().start().isBefore(first.level().start()))
                .flatMap(piece ->
                        Optional.ofNullable(reading.look(piece.content()).lastTransaction()).stream())
                .max(Comparator.naturalOrder());
    }
}
