package io.tidemark.pipeline.inspect.keys;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.inspect.keys.AuditedSystem.Reading;
import io.tidemark.pipeline.tde.PrincipalKeyUse;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result for one object with a WAL segment.
 *
 * @param keys any one of them opens it; empty if it needs none, or if that is not known
 * @param doubt what could not be read; null if everything was
 */
record WalFinding(
        WalSegmentName segment,
        Instant archived,
        Reading reading,
        List<PrincipalKeyUse> keys,
        List<LoggedChange> changes,
        @Nullable String doubt) {}
