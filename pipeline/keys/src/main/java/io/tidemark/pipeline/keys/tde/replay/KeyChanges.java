package io.tidemark.pipeline.keys.tde.replay;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.postgres.wal.SegmentReport;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The changes of principal keys and key providers in one WAL segment. They are stored in the field {@value #FACT} of the
 * segment's facts. Facts without this field say nothing about keys.
 *
 * @param changes in the order of the log; the first one may begin in the last bytes of the previous segment
 */
public record KeyChanges(List<KeyChange> changes, Extent extent) {
    public static final String FACT = "tdeRecords";

    private static final String FROM = "tdeFrom";
    private static final String TRUNCATED = "truncated";
    private static final String CUT = "cut";

    /** Keeps the facts below their limit, which is 1 MiB for all fields together. */
    private static final int MOST_CHARACTERS = 1 << 18;

    /** Whether the list is complete. */
    public enum Extent {
        ALL,
        /** A record continues in the next segment, or there were too many. The rest can be read only from the WAL. */
        SOME
    }

    public KeyChanges {
        changes = List.copyOf(changes);
    }

    /** Adds the changes that the check of the segment found. */
    public static Facts into(Facts facts, SegmentReport report) {
        JsonArray records = new JsonArray();
        int characters = 0;
        for (WalRecord record : report.tdeRecords()) {
            JsonObject json = json(record);
            characters += json.toString().length();
            if (characters > MOST_CHARACTERS) {
                break;
            }
            records.add(json);
        }
        Lsn from = report.tdeFrom();
        Facts more = (from == null ? facts : facts.with(FROM, from.toString())).with(FACT, records);
        boolean all = records.size() == report.tdeRecords().size() && records.size() < SegmentReport.MAX_TDE_RECORDS;
        if (all) {
            return more;
        }
        JsonArray truncated = new JsonArray();
        truncated.add(FACT);
        return more.with(TRUNCATED, truncated);
    }

    /**
     * Returns where pg_tde's first record in a segment begins. Earlier versions noted only the records about principal keys and
     * providers.
     */
    public static Optional<Lsn> firstRecord(Facts facts) {
        return facts.text(FROM)
                .map(Lsn::parse)
                .or(() -> of(facts)
                        .flatMap(keys -> keys.changes().stream().findFirst())
                        .map(KeyChange::lsn));
    }

    private static JsonObject json(WalRecord record) {
        if (record.isMainDataWhole()) {
            return KeyChange.of(record).orElseThrow().json();
        }
        JsonObject json = new JsonObject();
        json.addProperty("lsn", record.start().lsn().toString());
        json.addProperty(CUT, Boolean.TRUE);
        return json;
    }

    /** Returns the position of the first record whose kind or layout this version does not know. */
    public Optional<Lsn> firstUnknown() {
        return changes.stream()
                .filter(change -> change.what() == KeyChange.What.UNKNOWN)
                .map(KeyChange::lsn)
                .findFirst();
    }

    /** Returns the changes that the check of a segment has found. */
    public static KeyChanges of(SegmentReport report) {
        List<KeyChange> changes = report.tdeRecords().stream()
                .filter(WalRecord::isMainDataWhole)
                .flatMap(record -> KeyChange.of(record).stream())
                .toList();
        boolean all = changes.size() == report.tdeRecords().size() && changes.size() < SegmentReport.MAX_TDE_RECORDS;
        return new KeyChanges(changes, all ? Extent.ALL : Extent.SOME);
    }

    /**
     * Returns the stored changes; empty if the segment was archived by a version that did not store them.
     *
     * @throws IntegrityFailed for anything that no version writes
     */
    public static Optional<KeyChanges> of(Facts facts) {
        JsonObject json = facts.json();
        if (!(json.get(FACT) instanceof JsonArray records)) {
            return Optional.empty();
        }
        List<KeyChange> changes = new ArrayList<>();
        try {
            for (JsonElement record : records) {
                if (!(record instanceof JsonObject fields && fields.has(CUT))) {
                    changes.add(KeyChange.parse(record));
                }
            }
        } catch (IllegalArgumentException refused) {
            throw new IntegrityFailed("metadata of a WAL segment: " + refused.getMessage(), refused);
        }
        boolean truncated = json.get(TRUNCATED) instanceof JsonArray names
                && names.asList().stream().anyMatch(name -> name.getAsString().equals(FACT));
        boolean all = changes.size() == records.size() && !truncated;
        return Optional.of(new KeyChanges(changes, all ? Extent.ALL : Extent.SOME));
    }
}
