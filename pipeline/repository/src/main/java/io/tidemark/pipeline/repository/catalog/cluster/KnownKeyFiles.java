package io.tidemark.pipeline.repository.catalog.cluster;

import java.util.Set;

/** What is known of pg_tde's files from other sources than the backup's list of files. The methods may block. */
public interface KnownKeyFiles {
    /** Returns the names of the files that the server had before the backup began. */
    Set<String> before();

    /** Whether the last capture lacks a file. A restore makes its key files from that capture. */
    boolean isGone(String name);

    boolean encryptsWal();
}
