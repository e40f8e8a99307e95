package io.tidemark.pipeline.restore.replace;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.restore.files.ManifestSurvey;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds the files of a stopped cluster that backups leave out, such as its logs. Nothing could bring them back after {@code --delta}. Blocks.
 *
 * @param configured the paths of {@code backup.exclude} on this host
 */
record ExcludedFiles(List<String> configured, ManifestSurvey backup) {
    /** Returns false for an empty directory, which has nothing to keep. */
    boolean has(Path entry, FilePath path) throws IOException {
        boolean isConfigured = configured.stream().map(FilePath::of).anyMatch(path::equals);
        if (!Files.isDirectory(entry)) {
            return isConfigured;
        }
        if (!isConfigured && !looksExcluded(path)) {
            return false;
        }
        try (Stream<Path> entries = Files.list(entry)) {
            List<Path> inside = entries.toList();
            // The server may include the directory, and its settings must come back as the backup has them.
            return !inside.isEmpty()
                    && (isConfigured
                            || inside.stream().noneMatch(file -> file.toString().endsWith(".conf")));
        } catch (AccessDeniedException ofAnotherUser) {
            return true;
        }
    }

    /** The backup may come from a host with another configuration. It does not name an excluded directory, but has it without content. */
    private boolean looksExcluded(FilePath path) {
        return backup.directories().containsKey(path)
                && backup.entriesIn(path) == 0
                && ClusterSettings.EXCLUDE.type().parse(path.toString()).isPresent();
    }
}
