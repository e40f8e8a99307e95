package io.tidemark.pipeline.repository.catalog.server;

import com.google.gson.JsonObject;
import io.tidemark.pipeline.postgres.StandbySettings;
import io.tidemark.pipeline.postgres.wal.SegmentReport;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.MainData;
import io.tidemark.pipeline.postgres.wal.rmgr.XlogData;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import java.util.Optional;

/**
 * The settings that a WAL segment requires of a standby that replays it, such as the number of connections. They are stored in
 * the field {@value #FACT} of the segment's facts. Facts without this field say nothing about settings.
 */
public final class ParameterChanges {
    public static final String FACT = "parameters";

    private ParameterChanges() {}

    /** Adds the settings that the check of the segment found. Adds nothing if a record continues in the next segment. */
    public static Facts into(Facts facts, SegmentReport report) {
        if (report.parameterChanges().isEmpty()) {
            // Most segments have no such record, and archive-push then loads no further classes.
            return facts.with(FACT, new JsonObject());
        }
        return of(report).map(found -> facts.with(FACT, found.json())).orElse(facts);
    }

    /** Returns the highest values; empty if a record continues in the next segment, or if there were too many records. */
    public static Optional<StandbySettings> of(SegmentReport report) {
        StandbySettings highest = StandbySettings.NONE;
        for (WalRecord record : report.parameterChanges()) {
            if (!record.isMainDataWhole() || !(MainData.of(record) instanceof XlogData.ParameterChange change)) {
                return Optional.empty();
            }
            highest = highest.or(StandbySettings.of(change));
        }
        return report.parameterChanges().size() < SegmentReport.MAX_PARAMETER_CHANGES
                ? Optional.of(highest)
                : Optional.empty();
    }

    /** Returns the stored settings; empty if the segment was archived by a version that did not store them. */
    public static Optional<StandbySettings> of(Facts facts) {
        return StandbySettings.parse(facts.json().get(FACT));
    }
}
