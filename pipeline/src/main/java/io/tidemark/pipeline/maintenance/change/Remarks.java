package io.tidemark.pipeline.maintenance.change;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lines of a report about single objects. All are counted, and the first {@value #MOST_NAMED} are kept. May be called from any thread. */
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
