package io.tidemark.pipeline.backup.source;

import io.tidemark.pipeline.backup.run.FileStat;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A tablespace that is a link in {@code pg_tblspc}.
 *
 * @param location target of the link, without further links
 * @param content the directory in it that belongs to this server's version and is backed up, without links. It may be missing, as in a
 *     tablespace for temporary files after a reboot
 * @param inside path of the location in the data directory; null if it lies outside
 */
record TablespaceSource(
        long oid,
        Path location,
        Path content,
        FileStat stat,
        @Nullable FilePath inside) {
    FilePath link() {
        return FilePath.of("pg_tblspc/" + oid);
    }
}
