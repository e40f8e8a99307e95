package io.tidemark.pipeline.backup.run;

import io.tidemark.pipeline.backup.tde.SeenKeys;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Footer;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Tablespace;
import java.io.IOException;
import java.util.List;

/**
 * The last comparison before a backup is published. Once everything has been read, each entry is compared with its source once
 * more, in the order of paths, and then the whole. A difference ends the backup, so that it never gets a manifest. Blocks; for
 * one thread.
 */
public interface FinalCheck {
    Header header();

    List<Tablespace> tablespaces();

    /** Returns pg_tde's keys as they were seen while the backup ran. */
    SeenKeys keys();

    /** Returns the file's line with a final decision about pages that may have been read while the server was writing them. */
    StoredFile finalLine(StoredFile file);

    /** Fails if the entry differs from its source. */
    void require(ManifestLine.Entry entry, Evidence evidence) throws IOException;

    /** Fails if anything is missing or too much. Called once, after the last entry. */
    void requireWhole(Footer footer) throws IOException;
}
