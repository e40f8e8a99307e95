package io.tidemark.pipeline.restore.request;

import io.tidemark.pipeline.base.config.HostFiles;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * What the user has asked about the server's configuration files.
 *
 * @param isWanted whether those that the backup has stored come back
 * @param directory where they go; null for Debian's directory of this cluster, or else the data directory
 * @param debian the directory in which Debian keeps the configuration of its clusters
 * @param isOperators whether an operator writes the configuration anew. The restore then writes no setting, and its caller passes them on
 */
public record ConfigChoice(boolean isWanted, @Nullable Path directory, Path debian, boolean isOperators) {
    public static final ConfigChoice NOT_WANTED =
            new ConfigChoice(/* isWanted= */ false, null, HostFiles.at("/etc/postgresql"));

    public static final ConfigChoice OF_OPERATOR =
            new ConfigChoice(/* isWanted= */ false, null, NOT_WANTED.debian(), /* isOperators= */ true);

    public ConfigChoice(boolean isWanted, @Nullable Path directory, Path debian) {
        this(isWanted, directory, debian, /* isOperators= */ false);
    }
}
