package io.tidemark.pipeline.maintenance.change;

/** Says whether a command changes the repository, or only shows what it would change. */
public enum RunMode {
    DRY_RUN,
    APPLY;

    public boolean isDryRun() {
        return this == DRY_RUN;
    }
}
