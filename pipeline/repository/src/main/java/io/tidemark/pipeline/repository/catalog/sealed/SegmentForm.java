package io.tidemark.pipeline.repository.catalog.sealed;

import io.tidemark.pipeline.postgres.wal.SegmentCheck;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.StreamPiece;
import java.util.Set;

/** One object that holds a segment. For streamed WAL it is the last piece. */
public record SegmentForm(CatalogName name, Facts facts) {
    private static final Set<String> OF_THE_FILE = Set.of(
            "kind",
            "format",
            "written",
            "tool",
            "size",
            "sha256",
            "node",
            "postgres",
            "segmentSize",
            "state",
            "tdeCapture",
            "partial");

    public boolean isEncrypted() {
        return name.original() instanceof CatalogName.AsFound;
    }

    /** Whether the segment comes from streamed pieces. */
    public boolean isStreamed() {
        return name.original() instanceof StreamPiece;
    }

    public SegmentCheck.Extent extent() {
        return isUnfinished() ? SegmentCheck.Extent.PARTIAL : SegmentCheck.Extent.WHOLE;
    }

    /** Whether the segment comes from streamed pieces or from a {@code .partial} file. It may end anywhere then, and only its content tells its records. */
    public boolean isUnfinished() {
        return isStreamed() || facts.json().has("partial");
    }

    /** Returns a {@code .partial} file without the metadata about its records, some of which may come after the branch point. */
    public SegmentForm withoutRecords() {
        Facts rest = facts;
        for (String field : facts.json().keySet()) {
            rest = OF_THE_FILE.contains(field) ? rest : rest.without(field);
        }
        return new SegmentForm(name, rest);
    }
}
