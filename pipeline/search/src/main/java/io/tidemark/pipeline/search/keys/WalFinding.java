package io.tidemark.pipeline.search.keys;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.keys.tde.PrincipalKeyUse;
import io.tidemark.pipeline.search.keys.AuditedSystem.Reading;
import io.tidemark.sinks.ObjectName;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result for one object with a WAL segment.
 *
 * @param keys any one of them opens it; empty if it needs none, or if that is not known
 * @param partial the object, if it is a partial segment that can be read without a principal key; otherwise null
 * @param doubt what could not be read; null if everything was
 */
record WalFinding(
        WalSegmentName segment,
        Instant archived,
        Reading reading,
        List<PrincipalKeyUse> keys,
        List<LoggedChange> changes,
        @Nullable ObjectName partial,
        @Nullable String doubt) {
    WalFinding(
            WalSegmentName segment,
            Instant archived,
            Reading reading,
            List<PrincipalKeyUse> keys,
            List<LoggedChange> changes,
            @Nullable String doubt) {
        this(segment, archived, reading, keys, changes, null, doubt);
    }

    /** Returns whether the object is part of a stretch. A decrypted partial segment is not, because it never stands for the whole one. */
    boolean isInStretch() {
        return partial == null || reading != Reading.PLAIN;
    }
}
