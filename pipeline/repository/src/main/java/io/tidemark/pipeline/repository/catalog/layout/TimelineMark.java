package io.tidemark.pipeline.repository.catalog.layout;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.sinks.ObjectName;

/** The name of a decision about a timeline: an odd number abandons it, an even one takes that back. The highest number is valid. */
public record TimelineMark(SystemIdentifier system, TimelineId timeline, int number) implements CatalogName.Decision {

    public TimelineMark {
        Forms.requireNumber("mark of a timeline", number, 1);
    }

    @Override
    public CatalogName.Kind kind() {
        return CatalogName.Kind.TIMELINE_MARK;
    }

    @Override
    public ObjectName objectName() {
        return ObjectName.of(ObjectNames.abandonedPrefix(system) + timeline + "/" + Forms.eightDigits(number));
    }
}
