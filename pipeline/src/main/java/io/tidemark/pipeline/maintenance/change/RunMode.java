package io.tidemark.pipeline.maintenance.change;

/** Whether a run changes anything. */
public enum RunMode {
    DRY_RUN,
    APPLY;

    public boolean isDryRun() {
        return this == DRY_RUN;
    }
}
