package io.tidemark.pipeline.repository.catalog.manifest;

public enum BackupKind {
    FULL("full"),
    INCREMENTAL("incremental"),
    /** An incremental backup that only shortens a recovery. It counts for no rule of retention, and only another extra one builds on it. */
    EXTRA("extra"),
    /** No backup. The manifest only takes the label, so that an interrupted backup cannot be completed later. */
    ABANDONED("abandoned");

    private final String word;

    BackupKind(String word) {
        this.word = word;
    }

    @Override
    public String toString() {
        return word;
    }
}
