package io.tidemark.pipeline.repository.catalog.manifest;

/** Says what a backup was taken from. */
public enum BackupOrigin {
    /** A running primary. */
    PRIMARY("primary"),
    /** A running standby. */
    STANDBY("standby"),
    /** A data directory whose server was stopped. Such a backup has no backup_label file, and a restore writes none. */
    STOPPED("stopped");

    private final String word;

    BackupOrigin(String word) {
        this.word = word;
    }

    @Override
    public String toString() {
        return word;
    }
}
