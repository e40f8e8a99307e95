package io.tidemark.pipeline.backup.request;

import io.tidemark.pipeline.backup.tde.TdeSummary;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Tablespace;
import java.util.List;

/**
 * What a backup of a stopped directory would take.
 *
 * @param header the header that its manifest would have
 * @param bytes size of all files together, before compression
 * @param encryption what is known of pg_tde's keys
 * @param warnings entries that would not be backed up, at most {@link #MAX_WARNINGS}
 */
public record BackupPlan(
        Header header,
        List<Tablespace> tablespaces,
        long files,
        long directories,
        long bytes,
        TdeSummary encryption,
        List<String> warnings) {
    public static final int MAX_WARNINGS = 100;

    public BackupPlan {
        tablespaces = List.copyOf(tablespaces);
        warnings = List.copyOf(warnings);
    }
}
