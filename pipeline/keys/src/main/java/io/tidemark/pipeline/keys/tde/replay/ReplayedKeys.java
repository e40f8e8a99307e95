package io.tidemark.pipeline.keys.tde.replay;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Says what replay will do to pg_tde's principal keys and key providers.
 *
 * @param changes in the order of the log
 * @param unread the first few segments that could not be read, because they are missing, damaged or cannot be decrypted
 * @param encrypted a segment that was encrypted in its server's {@code pg_wal}; null if there is none
 * @param firstRecord where a record of pg_tde begins, so that the server must load its library; null if none is known
 */
public record ReplayedKeys(
        List<KeyChange> changes,
        List<WalSegmentName> unread,
        @Nullable WalSegmentName encrypted,
        @Nullable Lsn firstRecord) {
    /** The result for WAL that does not exist. */
    public static final ReplayedKeys NONE = new ReplayedKeys(List.of(), List.of(), null, null);

    public ReplayedKeys {
        changes = List.copyOf(changes);
        unread = List.copyOf(unread);
    }

    /** Returns the same with another encrypted segment, if none was found so far. */
    public ReplayedKeys orEncrypted(@Nullable WalSegmentName other) {
        return encrypted == null ? new ReplayedKeys(changes, unread, other, firstRecord) : this;
    }
}
