package io.tidemark.pipeline.repository.catalog.manifest;

public enum BackupKind {
    FULL("full"),
    INCREMENTAL("incremental"),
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
