package io.tidemark.pipeline.base.config.reading;

import io.tidemark.pipeline.base.config.SettingOrigin;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.secret.KeyLikeText;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Collects everything that is wrong with the configuration, so that the user sees all of it at once. */
final class Faults {
    private static final int MOST = 50;

    private final List<String> shown = new ArrayList<>();
    private int count;

    void add(SettingOrigin origin, String what) {
        add(origin, () -> what);
    }

    /** @param what is asked only if the fault will be shown, because the search for a similar name takes long */
    void add(SettingOrigin origin, Supplier<String> what) {
        if (++count <= MOST) {
            shown.add(origin.text() + ": " + KeyLikeText.hidden(what.get()));
        }
    }

    boolean isEmpty() {
        return count == 0;
    }

    /** Whether there are more than the user will see, so that it is useless to look for others. */
    boolean areTooMany() {
        return count > MOST;
    }

    TidemarkException exception() {
        if (count == 1) {
            return new UsageError(shown.get(0), List.of());
        }
        List<String> details = new ArrayList<>(shown);
        if (areTooMany()) {
            details.add("and " + (count - MOST) + " more");
        }
        return new UsageError(count + " faults in the configuration", details);
    }
}
