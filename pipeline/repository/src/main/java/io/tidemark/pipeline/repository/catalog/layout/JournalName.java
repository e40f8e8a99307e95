package io.tidemark.pipeline.repository.catalog.layout;

import io.tidemark.sinks.ObjectName;
import java.time.Instant;

/**
 * The name of one entry of the journal. It is below the rehearsals, because the policies of buckets let backups write there, and expiry delete.
 *
 * @param stamp when the event was, in the form of a backup's label. The same event always gets the same digits
 */
public record JournalName(String stamp) implements CatalogName.Decision {
    public static final String PREFIX = RehearsalName.PREFIX + "journal/";

    public JournalName {
        if (!Stamp.isStamp(stamp)) {
            throw new IllegalArgumentException("not the name of an entry of the journal: '" + stamp + "'");
        }
    }

    public static JournalName of(Instant time, int digest) {
        return new JournalName(Stamp.of(time, digest));
    }

    public Instant time() {
        return Stamp.time(stamp);
    }

    @Override
    public CatalogName.Kind kind() {
        return CatalogName.Kind.JOURNAL;
    }

    @Override
    public ObjectName objectName() {
        return ObjectName.of(PREFIX + stamp);
    }
}
