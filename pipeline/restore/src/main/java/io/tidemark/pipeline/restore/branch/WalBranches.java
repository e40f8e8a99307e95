package io.tidemark.pipeline.restore.branch;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.layout.BranchName;
import io.tidemark.pipeline.restore.history.StoredContent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The contents of all segments on one path as a tree: which content continues which. {@link BranchReading} reads the segments
 * and adds what it has found.
 */
final class WalBranches {
    /** More branches cannot be shown to a user in a useful way. */
    private static final int MAX_BRANCHES = 100;

    private final List<Level> levels = new ArrayList<>();
    private final Map<StoredContent, List<StoredContent>> origins = new HashMap<>();

    /**
     * A segment on the path, with all its contents.
     *
     * @param start its first position
     * @param file the file that recovery reads there
     * @param contents at least one
     */
    record Level(Lsn start, WalSegmentName file, List<StoredContent> contents) {
        Level {
            contents = List.copyOf(contents);
        }
    }

    /** One content of a segment. */
    record Piece(Level level, StoredContent content) {}

    /** Contents that continue each other, from the first segment to the last that can be reached; at least one. */
    record Branch(List<Piece> pieces) {
        Branch {
            pieces = List.copyOf(pieces);
        }

        Piece last() {
            return pieces.get(pieces.size() - 1);
        }

        boolean passes(BranchName name) {
            return pieces.stream().anyMatch(piece -> piece.content().isNamed(name));
        }

        Optional<Piece> at(Lsn start) {
            return pieces.stream()
                    .filter(piece -> piece.level().start().equals(start))
                    .findFirst();
        }
    }

    /** Adds the next segment. */
    void add(Level level) {
        levels.add(level);
    }

    List<Level> levels() {
        return levels;
    }

    /** Notes that the second content continues the first one. */
    void join(StoredContent before, StoredContent behind) {
        origins.computeIfAbsent(behind, content -> new ArrayList<>()).add(before);
    }

    /** The end of a branch that is being followed, linked to what comes before. */
    private record Tail(Piece piece, @Nullable Tail before) {
        Branch whole() {
            List<Piece> pieces = new ArrayList<>();
            for (Tail at = this; at != null; at = at.before) {
                pieces.add(at.piece);
            }
            Collections.reverse(pieces);
            return new Branch(pieces);
        }
    }

    /** Returns all branches that begin with the first segment. */
    List<Branch> branches() {
        List<Tail> ended = new ArrayList<>();
        List<Tail> open = new ArrayList<>();
        for (Level level : levels) {
            List<Tail> next = new ArrayList<>();
            Set<Tail> goOn = Collections.newSetFromMap(new IdentityHashMap<>());
            for (StoredContent content : level.contents()) {
                Piece piece = new Piece(level, content);
                if (level.equals(levels.get(0))) {
                    next.add(new Tail(piece, null));
                    continue;
                }
                List<StoredContent> from = likeliestOrigins(level, content);
                for (Tail tail : open) {
                    if (from.contains(tail.piece.content())) {
                        goOn.add(tail);
                        next.add(new Tail(piece, tail));
                    }
                }
            }
            open.stream().filter(tail -> !goOn.contains(tail)).forEach(ended::add);
            open = next;
            requireFew(ended.size() + open.size());
        }
        ended.addAll(open);
        return ended.stream().map(Tail::whole).toList();
    }

    /**
     * Returns the contents that this one most likely continues.
     *
     * <p>On an idle server the records of two branches can lie at the same positions, so that a content fits both. Then a rival
     * continues a rival, and a stored content continues a stored one, unless the names of the nodes say otherwise. It would be
     * strange if the segments of one server were refused first and stored later, while those of the other server went the
     * opposite way.
     */
    private List<StoredContent> likeliestOrigins(Level level, StoredContent content) {
        List<StoredContent> all = origins.getOrDefault(content, List.of());
        if (all.size() < 2 || level.contents().size() < 2) {
            return all;
        }
        List<StoredContent> alike =
                all.stream().filter(one -> one.isRival() == content.isRival()).toList();
        boolean otherNode = alike.stream().noneMatch(one -> one.node().equals(content.node()))
                && all.stream().anyMatch(one -> one.node().equals(content.node()));
        return alike.isEmpty() || otherNode ? all : alike;
    }

    private static void requireFew(int branches) {
        if (branches > MAX_BRANCHES) {
            throw new IntegrityFailed("WAL on the way to the target has more than " + MAX_BRANCHES + " branches");
        }
    }

    /** Returns contents after the first segment that continue nothing. The WAL before them is missing. */
    List<Piece> loose() {
        List<Piece> loose = new ArrayList<>();
        for (Level level : levels.subList(1, levels.size())) {
            for (StoredContent content : level.contents()) {
                if (!origins.containsKey(content)) {
                    loose.add(new Piece(level, content));
                }
            }
        }
        return loose;
    }
}
