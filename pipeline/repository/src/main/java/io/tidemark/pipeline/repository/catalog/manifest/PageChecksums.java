package io.tidemark.pipeline.repository.catalog.manifest;

import java.util.List;

/**
 * The results of checking the page checksums of a file. As in PostgreSQL's messages, block numbers count through all segments
 * of a relation fork.
 *
 * @param bad blocks with a wrong checksum that replay of WAL does not repair
 * @param torn blocks that the server was writing during the backup, and that replay repairs
 */
public record PageChecksums(State state, List<PageSpan> bad, List<PageSpan> torn) {
    /**
     * The largest number of spans. If there are more, the last span is extended to the end of the file, so that it contains
     * good blocks too, but no bad block is left out.
     */
    public static final int MAX_SPANS = 1 << 15;

    public static final PageChecksums NONE = new PageChecksums(State.NONE, List.of(), List.of());
    public static final PageChecksums VERIFIED = new PageChecksums(State.VERIFIED, List.of(), List.of());
    public static final PageChecksums SUSPECT = new PageChecksums(State.SUSPECT, List.of(), List.of());

    /** The words for checksums in docs/FORMAT.md. */
    public enum State {
        /** The cluster has no data checksums, or the file has no pages. */
        NONE("none"),
        VERIFIED("verified"),
        SUSPECT("suspect"),
        FAILED("failed");

        private final String word;

        State(String word) {
            this.word = word;
        }

        @Override
        public String toString() {
            return word;
        }
    }

    public PageChecksums {
        bad = List.copyOf(bad);
        torn = List.copyOf(torn);
        if ((state == State.FAILED) == (bad.isEmpty() && torn.isEmpty())) {
            throw new IllegalArgumentException(
                    "page checksums " + state + " with " + (bad.size() + torn.size()) + " spans of blocks");
        }
        if (bad.size() > MAX_SPANS || torn.size() > MAX_SPANS) {
            throw new IllegalArgumentException("more than " + MAX_SPANS + " spans of blocks");
        }
    }

    /** Returns the number of bad blocks. */
    public long badBlocks() {
        return bad.isEmpty() ? 0 : bad.stream().mapToLong(PageSpan::count).sum();
    }
}
