package io.tidemark.pipeline.repository.catalog.manifest;

/** A part of a file's content: bytes that are stored in a pack, or a run of zeros, which is not stored. */
public sealed interface LayoutChunk {
    /** Returns the length in bytes. */
    long length();

    record Stored(ChunkReference reference) implements LayoutChunk {
        public Stored {
            if (reference.length() > ChunkReference.MAX_CHUNK_BYTES) {
                throw new IllegalArgumentException(
                        "chunk of " + reference.length() + " bytes, at most " + ChunkReference.MAX_CHUNK_BYTES);
            }
        }

        @Override
        public long length() {
            return reference.length();
        }
    }

    record Zeros(long length) implements LayoutChunk {
        public Zeros {
            if (length < 1) {
                throw new IllegalArgumentException("run of " + length + " zeros");
            }
        }
    }
}
