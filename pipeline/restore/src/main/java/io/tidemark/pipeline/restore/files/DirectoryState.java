package io.tidemark.pipeline.restore.files;

/** What is in the data directory, and so how the restore treats it. */
public enum DirectoryState {
    /**
     * Nothing, or a cluster that is renamed before. If a file exists all the same, somebody else has written it, and the
     * restore fails.
     */
    FRESH,
    /** An interrupted restore of the same backup. Its files are written again. */
    INTERRUPTED,
    /** An interrupted restore of another backup. Its files are removed first. */
    OTHER_BACKUP,
    /**
     * A stopped cluster, perhaps half restored. Files that the backup does not have are removed, and only pages that differ
     * are written.
     */
    STOPPED_CLUSTER
}
