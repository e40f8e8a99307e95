package io.tidemark.pipeline.repository.catalog.log;

import com.google.gson.JsonObject;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.sinks.StoredObject;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What the index says about one segment.
 *
 * @param metadata the other fields of the segment's metadata. Null if they are too long, or if an earlier version wrote the line
 * @param version of the object that this line describes; null if that is not known
 */
record IndexLine(
        SegmentLog log,
        @Nullable JsonObject metadata,
        @Nullable String version) {
    /** The metadata of a usual segment has about 500 characters besides its log. */
    private static final int MOST_CHARACTERS = 2048;

    IndexLine(SegmentLog log) {
        this(log, null, null);
    }

    static IndexLine of(SegmentLog log, Facts facts, StoredObject object) {
        JsonObject metadata = facts.json();
        metadata.remove(LogFactsField.FACT);
        return new IndexLine(log, metadata.toString().length() > MOST_CHARACTERS ? null : metadata, version(object));
    }

    /** Returns a text that changes if somebody replaces the object. */
    static String version(StoredObject object) {
        return object.sizeBytes() + "@" + object.modified().toEpochMilli();
    }

    /** @param most the largest length of each list in the log */
    IndexLine shortened(int most) {
        return new IndexLine(
                new SegmentLog(log.segment(), log.archived(), log.facts().shortened(most)), metadata, version);
    }

    /** Returns the metadata of an object. Empty if it was replaced since, or if this line lacks something that replay depends on. */
    Optional<Facts> factsOf(StoredObject object) {
        if (metadata == null
                || !describes(object)
                || log.facts().isCut(LogFacts.Part.DAMAGE)
                || log.facts().isCut(LogFacts.Part.TABLESPACE_CHANGES)) {
            return Optional.empty();
        }
        return Optional.of(LogFactsField.into(Facts.parse(object.name().value(), metadata.toString()), log.facts()));
    }

    boolean describes(@Nullable StoredObject object) {
        return object != null && version(object).equals(version);
    }
}
