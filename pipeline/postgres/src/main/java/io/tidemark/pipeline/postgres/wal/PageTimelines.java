package io.tidemark.pipeline.postgres.wal;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks the timelines of pages. A page may belong to the segment's own timeline, or to an ancestor before that was left.
 * Timelines must not descend.
 */
final class PageTimelines {
    private final TimelineHistory history;
    private int last;

    /** @param history if it names no ancestors, only pages of its own timeline are accepted */
    PageTimelines(TimelineHistory history) {
        this.history = history;
    }

    /**
     * Checks the timeline of the next page.
     *
     * @param where the place of the page, for messages
     * @return the reason why it is not accepted, or null
     */
    @Nullable
    String objection(int timeline, Lsn address, String where) {
        int own = history.timeline().value();
        String page = "a page of timeline " + Integer.toUnsignedString(timeline);
        if (timeline == 0
                || Integer.compareUnsigned(timeline, own) > 0
                || Integer.compareUnsigned(timeline, last) < 0) {
            return page + " " + where + (last == 0 ? "" : ", after one of " + Integer.toUnsignedString(last));
        }
        last = timeline;
        if (timeline == own) {
            return null;
        }
        Optional<Lsn> left = history.endOf(new TimelineId(timeline));
        if (left.isEmpty()) {
            return page + " " + where + ", which is not an ancestor that the history of timeline " + history.timeline()
                    + " names";
        }
        return address.isBefore(left.get())
                ? null
                : page + " at " + address + ", but that timeline was left at " + left.get();
    }
}
