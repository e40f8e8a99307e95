package io.tidemark.pipeline.repository.catalog.layout;

import io.tidemark.sinks.ObjectName;

/**
 * The name of the note that a backup was released, or held once more: {@code hold/<label>.<microseconds since 1970>}. The hold
 * itself says whether the backup is held. The note says since when, so that a copy knows which repository has the later decision.
 */
public record HoldChange(SystemIdentifier system, BackupLabel label, long microseconds)
        implements CatalogName.Decision {

    public HoldChange {
        if (microseconds < 0) {
            throw new IllegalArgumentException("not the time of a hold: " + microseconds);
        }
    }

    @Override
    public CatalogName.Kind kind() {
        return CatalogName.Kind.HOLD_CHANGE;
    }

    @Override
    public ObjectName objectName() {
        return ObjectName.of(ObjectNames.holdPrefix(system) + label + "." + microseconds);
    }
}
