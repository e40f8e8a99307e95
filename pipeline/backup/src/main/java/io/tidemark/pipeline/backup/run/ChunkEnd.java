package io.tidemark.pipeline.backup.run;

/** Whether a chunk is the last one of its file. */
public enum ChunkEnd {
    OF_FILE,
    NOT_YET
}
