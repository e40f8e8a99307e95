package io.tidemark.pipeline.archive;

import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.keys.tde.OpenedFiles;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.repository.catalog.segments.WalState;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The keys of one segment, and what else a data directory's pg_tde files say about it. Close it to wipe the keys.
 *
 * @param files the key files as they were read; {@link TdeFiles#none} for a server without pg_tde
 * @param opened the keys that were fetched; null if nothing in the segment is encrypted, for then no key is fetched
 * @param ranges which bytes of the segment are encrypted, and with which keys; lent by {@code opened}; null if no key is needed
 * @param lack why a key that the segment needs is missing; null if none is missing
 * @param doubt why the ranges may be wrong, so that decrypted WAL has to be looked at before it is used; null if they are sound
 */
record SegmentKeys(
        TdeFiles files,
        @Nullable OpenedFiles opened,
        @Nullable WalRangeTable ranges,
        @Nullable KeysFailed lack,
        @Nullable TidemarkException doubt)
        implements AutoCloseable {

    static SegmentKeys none() {
        return plain(TdeFiles.none(), null);
    }

    /** For a segment in which nothing is encrypted, as far as is known. */
    static SegmentKeys plain(TdeFiles files, @Nullable TidemarkException doubt) {
        return new SegmentKeys(files, null, null, null, doubt);
    }

    /**
     * Returns the same files for a segment that makes no sense when it is decrypted with them. The result borrows the keys of
     * this object, and must not be closed.
     */
    SegmentKeys withoutThem(KeysFailed why) {
        return new SegmentKeys(files, opened, null, why, doubt);
    }

    /** How the segment is stored: in plain, decrypted, or as it was found. */
    WalState state() {
        if (lack != null) {
            return WalState.AS_FOUND;
        }
        return ranges == null ? WalState.PLAIN : WalState.OPENED;
    }

    Optional<KeysFailed> missing() {
        return Optional.ofNullable(lack);
    }

    /** Returns whether the server encrypts the WAL that it writes now. This segment may still be in plain. */
    boolean isOfServerThatEncrypts() {
        return files.encryptsWal();
    }

    @Override
    public void close() {
        if (opened != null) {
            opened.close();
        }
    }
}
