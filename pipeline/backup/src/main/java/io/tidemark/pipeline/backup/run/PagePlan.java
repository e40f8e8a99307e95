package io.tidemark.pipeline.backup.run;

import io.tidemark.pipeline.repository.catalog.manifest.LayoutChunk;
import java.util.List;

/**
 * Says for the pages of a chunk, in order, where each comes from.
 *
 * @param changed how many pages are stored now
 */
public record PagePlan(List<Run> runs, int changed) {
    public PagePlan {
        runs = List.copyOf(runs);
    }

    /** Neighbouring pages from the same source. */
    public sealed interface Run {
        int count();
    }

    /**
     * Pages that no earlier backup has.
     *
     * @param first number of the first page in the chunk
     */
    public record Changed(int first, int count) implements Run {}

    /** Pages that are in a chunk of an earlier backup. */
    public record Kept(LayoutChunk chunk, long firstInChunk, int count) implements Run {}

    static PagePlan allChanged(int pages) {
        return new PagePlan(List.of(new Changed(0, pages)), pages);
    }

    /** Returns the pages that are stored now. */
    public List<Changed> changedRuns() {
        return changed == 0
                ? List.of()
                : runs.stream()
                        .filter(Changed.class::isInstance)
                        .map(Changed.class::cast)
                        .toList();
    }

    /** Whether all pages are stored now. */
    public boolean isAllChanged() {
        return runs.size() == 1 && runs.get(0) instanceof Changed;
    }
}
