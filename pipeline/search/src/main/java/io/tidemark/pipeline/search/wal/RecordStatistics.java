package io.tidemark.pipeline.search.wal;

import com.google.gson.annotations.SerializedName;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.RecordName;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Counts records and bytes for each kind of record. For use by one thread. */
public final class RecordStatistics {
    private final Map<Kind, Line> sums = new HashMap<>();

    private record Kind(String manager, String type) {}

    /**
     * Totals for one kind of record.
     *
     * @param manager name of its resource manager
     * @param type name of the record type
     * @param bytes size of all these records, with their page images
     */
    public record Line(
            @SerializedName("resourceManager") String manager,
            String type,
            long records,
            long bytes,
            long imageBytes) {}

    public void add(WalRecord record) {
        Line one = new Line(
                record.resourceManager().toString(),
                RecordName.of(record),
                1,
                record.totalLength(),
                record.imageBytes());
        sums.merge(
                new Kind(one.manager, one.type),
                one,
                (sum, more) -> new Line(
                        sum.manager,
                        sum.type,
                        sum.records + 1,
                        sum.bytes + more.bytes,
                        sum.imageBytes + more.imageBytes));
    }

    /** Returns the totals, the kind with the most bytes first. */
    public List<Line> lines() {
        return sums.values().stream()
                .sorted(Comparator.comparingLong(Line::bytes)
                        .reversed()
                        .thenComparing(Line::manager)
                        .thenComparing(Line::type))
                .toList();
    }
}
