package io.tidemark.pipeline.instant.pages;

import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.Severity;
import io.tidemark.pipeline.repository.filling.FillingDirectory;
import io.tidemark.pipeline.repository.filling.FillingTrouble;
import io.tidemark.pipeline.repository.filling.PageMap;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Tells the log and {@code tidemark filling} what keeps a filling from its end. Thread-safe; the methods block. */
final class Troubles {
    /** So many damaged places are remembered for each file. */
    private static final int MOST_PAGES = 100;

    private static final EventKind WAITS =
            new EventKind("TM-RES-004", Severity.WARN, "the filling gets no pages at the moment, and tries again");
    private static final EventKind GOES_ON = new EventKind("TM-RES-005", Severity.INFO, "the filling goes on");
    private static final EventKind DAMAGED = new EventKind(
            "TM-RES-006",
            Severity.ERROR,
            "no repository can deliver some pages, so the server gets an I/O error for them");

    private final FillingDirectory directory;
    private final PageMap map;
    private final FillerMeans means;
    private final Map<String, Set<Integer>> damaged = new TreeMap<>();
    private @Nullable String problem;
    /** A fetch that hangs has no outcome. The success of another one does not end this. */
    private @Nullable String stall;

    private boolean isSaved = true;
    private @Nullable Instant awaySince;

    Troubles(FillingDirectory directory, PageMap map, FillerMeans means) throws IOException {
        this.directory = directory;
        this.map = map;
        this.means = means;
        FillingTrouble earlier = directory.trouble();
        damaged.putAll(earlier.damaged());
        problem = earlier.problem();
    }

    synchronized void note(PageRange range, PageSources.Outcome outcome) {
        if (outcome instanceof PageSources.Away away) {
            awaySince = awaySince == null ? means.clock().instant() : awaySince;
            waits(away.why());
            return;
        }
        awaySince = null;
        if (outcome instanceof PageSources.NotWritten refused) {
            waits(refused.why());
            return;
        }
        none();
        if (outcome instanceof PageSources.Damaged lost) {
            PageMap.Deferred file = map.files().get(range.file());
            Set<Integer> pages = damaged.computeIfAbsent(file.path(), any -> new TreeSet<>());
            if (pages.size() < MOST_PAGES && pages.add(lost.page())) {
                means.events()
                        .report(Event.of(DAMAGED)
                                .with("file", file.inCluster())
                                .with("page", lost.page())
                                .with("why", lost.why()));
                save();
            }
        }
    }

    /** Says that pages can be had. */
    synchronized void none() {
        if (problem != null) {
            problem = null;
            means.events().report(Event.of(GOES_ON));
            save();
        }
    }

    /** Is called regularly, with what the running fetches have waited for too long. It also repeats a report that a full disk has refused. */
    synchronized void stall(@Nullable String why) {
        if (!Objects.equals(why, stall)) {
            stall = why;
            isSaved = false;
            if (problem == null) {
                means.events()
                        .report(
                                why == null
                                        ? Event.of(GOES_ON)
                                        : Event.of(WAITS).with("why", why));
            }
        }
        if (!isSaved) {
            save();
        }
    }

    /** Returns whether no repository has answered for this long. */
    synchronized boolean isAwayFor(Duration time) {
        return awaySince != null && awaySince.plus(time).isBefore(means.clock().instant());
    }

    private void waits(String why) {
        if (problem == null) {
            problem = why;
            means.events().report(Event.of(WAITS).with("why", why));
            save();
        }
    }

    private void save() {
        try {
            directory.save(new FillingTrouble(problem == null ? stall : problem, damaged));
            isSaved = true;
        } catch (IOException diskIsFull) {
            // The status sees a full disk by itself.
            isSaved = false;
        }
    }
}
