package io.tidemark.pipeline.catalog.sealed;

import io.tidemark.pipeline.catalog.layout.CatalogName;
import io.tidemark.pipeline.catalog.layout.StreamPiece;
import io.tidemark.pipeline.wal.SegmentCheck;

/** One object that holds a segment. For streamed WAL it is the last piece. */
public record SegmentForm(CatalogName name, Facts facts) {
    public boolean isEncrypted() {
        return name.original() instanceof CatalogName.AsFound;
    }

    /** Whether the segment comes from streamed pieces. It may end anywhere then, and the facts say nothing about its records. */
    public boolean isStreamed() {
        return name.original() instanceof StreamPiece;
    }

    public SegmentCheck.Extent extent() {
        return isStreamed() || facts.json().has("partial") ? SegmentCheck.Extent.PARTIAL : SegmentCheck.Extent.WHOLE;
    }
}
