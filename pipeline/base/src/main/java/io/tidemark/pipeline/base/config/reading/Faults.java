package io.tidemark.pipeline.base.config.reading;

import io.tidemark.pipeline.base.config.KeyLikeText;
import io.tidemark.pipeline.base.config.SettingOrigin;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import java.util.ArrayList;
import java.util.List;

/** Collects everything that is wrong with the configuration, so that the user sees all of it at once. */
final class Faults {
    private static final int MOST = 50;

    private final List<String> lines = new ArrayList<>();

    void add(SettingOrigin origin, String what) {
        lines.add(origin.text() + ": " + KeyLikeText.hidden(what));
    }

    boolean isEmpty() {
        return lines.isEmpty();
    }

    TidemarkException exception() {
        List<String> shown = lines;
        if (lines.size() > MOST) {
            shown = new ArrayList<>(lines.subList(0, MOST));
            shown.add("and " + (lines.size() - MOST) + " more");
        }
        String message = lines.size() == 1 ? lines.get(0) : lines.size() + " faults in the configuration";
        List<String> details = lines.size() == 1 ? List.of() : shown;
        return new UsageError(message, details);
    }
}
