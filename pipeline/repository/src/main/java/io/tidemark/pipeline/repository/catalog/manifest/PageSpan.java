package io.tidemark.pipeline.repository.catalog.manifest;

/** Consecutive pages of a file: the number of the first one, and how many there are. */
public record PageSpan(long firstPage, long count) {
    public PageSpan {
        if (firstPage < 0 || count < 1) {
            throw new IllegalArgumentException("page span " + firstPage + "+" + count);
        }
    }
}
