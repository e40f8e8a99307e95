package io.tidemark.pipeline.maintenance.change;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects the lines of a report that are about single objects. All lines are counted, and the first {@value #MOST_NAMED} are kept. May be
 * called from any thread.
 */
public final class Remarks {
    private static final int MOST_NAMED = 1000;

    private final List<String> named = new ArrayList<>();
    private long count;

    public synchronized void add(Object what, @Nullable String why) {
        count++;
        if (named.size() < MOST_NAMED) {
            named.add(what + ": " + why);
        }
    }

    public synchronized List<String> named() {
        return List.copyOf(named);
    }

    public synchronized long count() {
        return count;
    }
}
