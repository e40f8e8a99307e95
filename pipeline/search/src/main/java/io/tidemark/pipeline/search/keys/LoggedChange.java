package io.tidemark.pipeline.search.keys;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.pipeline.keys.tde.PrincipalKeyUse;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.replay.KeyChange;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A change of pg_tde's principal keys or providers that was found in the WAL.
 *
 * @param archived when its segment was archived, or its piece of streamed WAL was stored
 * @param node whose server has archived the segment; empty if that is not known
 * @param key that replay fetches; null if it fetches none
 */
public record LoggedChange(
        TimelineId timeline,
        Instant archived,
        String node,
        KeyChange change,
        @Nullable PrincipalKeyUse key) {
    public Lsn lsn() {
        return change.lsn();
    }

    public Optional<PrincipalKeyUse> named() {
        return Optional.ofNullable(key);
    }

    /** Returns the name of the key file that changes. */
    String file() {
        return change.database() == PrincipalKeyHeader.Info.SERVER
                ? TdeFiles.WAL_KEYS
                : TdeFiles.relationKeysName(change.database());
    }
}
