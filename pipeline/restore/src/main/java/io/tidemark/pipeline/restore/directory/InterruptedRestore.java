package io.tidemark.pipeline.restore.directory;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.restore.files.ManifestSurvey;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Checks the files that an interrupted restore of another backup has left, before this restore removes them. The directory was
 * empty when that restore began, so all files should be its own. If somebody has put another file there since, the restore
 * stops. Blocks.
 */
public final class InterruptedRestore {
    /** The names that a data directory can have, besides those in this backup, and the names of files that a restore writes. */
    private static final Pattern USUAL = Pattern.compile(
            "PG_VERSION|base|global|log|pg_.*|postgresql\\..*|current_logfiles|postmaster\\..*|backup_(label|manifest).*"
                    + "|tablespace_map.*|(recovery|standby)\\.signal|tidemark\\..*");

    private InterruptedRestore() {}

    /** @throws RefusedForSafety if there is a file with another name */
    public static void requireNothingElse(Path root, ManifestSurvey survey) {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(root)) {
            for (Path entry : entries) {
                String name = String.valueOf(entry.getFileName());
                if (!USUAL.matcher(name).matches() && !survey.isAtTop(name) && !Files.isSymbolicLink(entry)) {
                    throw new RefusedForSafety(
                            "'" + root
                                    + "' holds an unfinished restore of another backup, which would be removed, and also '"
                                    + name + "', which does not belong to a cluster",
                            "move that away, or restore into a new directory");
                }
            }
        } catch (IOException e) {
            throw new RefusedForSafety("cannot look into '" + root + "': " + e.getMessage(), e);
        }
    }
}
