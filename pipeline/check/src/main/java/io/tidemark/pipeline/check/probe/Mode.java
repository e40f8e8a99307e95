package io.tidemark.pipeline.check.probe;

/** Whether probes write objects and switch WAL segments, or only say what they would do. */
public enum Mode {
    TRY,
    DRY_RUN
}
