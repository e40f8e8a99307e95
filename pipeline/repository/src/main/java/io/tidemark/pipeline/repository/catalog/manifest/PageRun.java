package io.tidemark.pipeline.repository.catalog.manifest;

/**
 * Consecutive pages of a file that are also consecutive in a chunk.
 *
 * @param firstPage page number in the file
 * @param count number of pages
 * @param chunk number of the chunk in the layout, from 0
 * @param firstInChunk page number of the first page in the chunk
 */
public record PageRun(long firstPage, long count, int chunk, long firstInChunk) {
    public PageRun {
        if (firstPage < 0 || count < 1 || chunk < 0 || firstInChunk < 0) {
            throw new IllegalArgumentException(
                    "page run " + firstPage + "+" + count + " from page " + firstInChunk + " of chunk " + chunk);
        }
    }
}
