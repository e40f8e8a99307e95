package io.tidemark.pipeline.repository.catalog.layout;

import io.tidemark.sinks.ObjectName;
import java.time.Instant;

/**
 * The name of the record of one rehearsal. It is not below a system, because a rehearsal may fail before it knows one.
 *
 * @param stamp when the rehearsal ended, in the form of a backup's label
 */
public record RehearsalName(String stamp) implements CatalogName.Decision {
    public static final String PREFIX = "rehearsal/";

    /** Each name begins with its year. So a listing with this prefix leaves out the {@link JournalName}s. */
    public static final String WITHOUT_THE_JOURNAL = PREFIX + "2";

    public RehearsalName {
        if (!Stamp.isStamp(stamp)) {
            throw new IllegalArgumentException("not the name of a rehearsal: '" + stamp + "'");
        }
    }

    public static RehearsalName of(Instant time, int random) {
        return new RehearsalName(Stamp.of(time, random));
    }

    public Instant time() {
        return Stamp.time(stamp);
    }

    @Override
    public CatalogName.Kind kind() {
        return CatalogName.Kind.REHEARSAL;
    }

    @Override
    public ObjectName objectName() {
        return ObjectName.of(PREFIX + stamp);
    }
}
