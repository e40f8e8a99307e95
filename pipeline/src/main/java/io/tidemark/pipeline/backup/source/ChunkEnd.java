package io.tidemark.pipeline.backup.source;

/** Whether a chunk is the last one of its file. */
public enum ChunkEnd {
    OF_FILE,
    NOT_YET
}
