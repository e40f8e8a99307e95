package io.tidemark.pipeline.backup.tde;

import io.tidemark.crypto.postgres.ForkNumber;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.repository.catalog.manifest.FileState;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Capture;
import org.jspecify.annotations.Nullable;

/**
 * How a file is encrypted on the server, and the key that decrypts it. Keys are lent, as long as the {@link SeenKeys} are open.
 */
public sealed interface Encryption {
    /** Not encrypted, or only zeros so far. */
    Encryption NONE = new Unopened(FileState.PLAIN);

    /** Encrypted under a key that is not available. The bytes are stored as they are. */
    Encryption CLOSED = new Unopened(FileState.AS_FOUND);

    /** Returns how the file is stored. */
    FileState state();

    /** Returns which stored key files have the key; null unless the file is decrypted. */
    @Nullable
    Capture capture();

    record Unopened(FileState state) implements Encryption {
        @Override
        public @Nullable Capture capture() {
            return null;
        }
    }

    /** A relation's file, encrypted page by page. */
    record OfRelation(Capture capture, InternalKey key, ForkNumber fork) implements Encryption {
        @Override
        public FileState state() {
            return FileState.OPENED;
        }
    }

    /**
     * A damaged file of an encrypted relation: its first pages cannot be decrypted with the relation's key. It is stored as it
     * is, because nobody knows what the bytes were. Each page is tried with the key to find out which ones are bad.
     */
    record Damaged(OfRelation key) implements Encryption {
        @Override
        public FileState state() {
            return FileState.AS_FOUND;
        }

        @Override
        public @Nullable Capture capture() {
            return null;
        }
    }

    /**
     * A WAL segment in a stopped directory.
     *
     * @param start position of its first byte
     */
    record OfWal(Capture capture, WalRangeTable table, WalLocation start, WalSegmentSize size) implements Encryption {
        @Override
        public FileState state() {
            return FileState.OPENED;
        }
    }
}
