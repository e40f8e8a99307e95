package io.tidemark.pipeline.daemon.fetch;

import io.tidemark.crypto.postgres.WalSegmentName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides which segments are fetched ahead: one at first, more as long as PostgreSQL takes them, and none after a missing one.
 * Not for several threads at a time.
 */
final class Window {
    /** How many segments are fetched ahead at most. */
    static final int MOST = 4;

    private static final int FIRST = 1;

    /** Segments that were not begun yet: for each of them the names that it may have, in PostgreSQL's order. */
    private final List<List<WalSegmentName>> wanted = new ArrayList<>();
    /** Segments that wait or are on their way, each with the names to try if it is not found. */
    private final Map<WalSegmentName, List<WalSegmentName>> begun = new HashMap<>();

    private int depth = FIRST;
    /**
     * The segment that PostgreSQL has asked for last. It is no longer ahead, even if an earlier answer still lists it as
     * following.
     */
    private @Nullable WalSegmentName asked;

    /**
     * Moves the window when PostgreSQL has got a segment.
     *
     * @param following the next {@link #MOST} segments
     * @return the segments that were begun and are no longer near. The caller has to drop them
     */
    List<WalSegmentName> moveTo(List<List<WalSegmentName>> following) {
        Set<WalSegmentName> near = following.stream().flatMap(List::stream).collect(Collectors.toSet());
        List<WalSegmentName> far =
                begun.keySet().stream().filter(name -> !near.contains(name)).toList();
        far.forEach(begun::remove);
        wanted.clear();
        following.stream()
                .limit(depth)
                .filter(names -> asked == null || !names.contains(asked))
                .filter(names -> names.stream().noneMatch(begun::containsKey))
                .forEach(wanted::add);
        return far;
    }

    /** Begins with the full depth, for segments that a plan is known to need. */
    void openAt(List<List<WalSegmentName>> first) {
        depth = MOST;
        wanted.addAll(first);
    }

    /** Returns the name to fetch next. */
    Optional<WalSegmentName> next() {
        return wanted.stream().findFirst().map(names -> names.get(0));
    }

    /** Notes that the {@link #next} segment is being fetched. */
    void begin() {
        List<WalSegmentName> names = wanted.remove(0);
        begun.put(names.get(0), names.subList(1, names.size()));
    }

    /** Notes that PostgreSQL asks for a segment. If it was fetched ahead, the window grows. */
    void ask(WalSegmentName name) {
        asked = name;
        if (begun.remove(name) != null) {
            depth = Math.min(MOST, 2 * depth);
        }
        wanted.removeIf(names -> names.contains(name));
    }

    /**
     * Notes that a segment was not found. It may be on another timeline. If it is on none, the archive ends there or has a gap,
     * and nothing after it is fetched.
     */
    void notFound(WalSegmentName name) {
        List<WalSegmentName> others = begun.remove(name);
        if (others != null && !others.isEmpty()) {
            wanted.add(0, others);
        } else {
            wanted.clear();
            depth = FIRST;
        }
    }

    void clear() {
        wanted.clear();
        begun.clear();
        asked = null;
        depth = FIRST;
    }
}
