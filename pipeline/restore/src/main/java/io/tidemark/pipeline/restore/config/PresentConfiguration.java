package io.tidemark.pipeline.restore.config;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.restore.directory.RenamedCluster;
import io.tidemark.pipeline.restore.files.SafeDirectory;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.OldCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The configuration files, includes and certificates in the data directory of a cluster that is replaced. The restored cluster keeps them, as it keeps
 * those outside of the data directory. Secret, because it has their content.
 *
 * @param names the entries at the top of the data directory that are not taken from the backup. One that is missing stays so
 * @param settings the text of {@code postgresql.conf} with all that it includes; null unless that file is kept
 * @param autoConf the text with which {@code postgresql.auto.conf} begins; null unless that file is kept
 * @param hasMoved whether {@code postgresql.conf} has left the data directory since the backup
 * @param renamed the cluster that has the files, if an earlier restore has renamed it; otherwise null
 */
public record PresentConfiguration(
        Set<FilePath> names,
        @Nullable String settings,
        @Nullable String autoConf,
        boolean hasMoved,
        @Nullable Path renamed) {
    public static final PresentConfiguration NONE =
            new PresentConfiguration(Set.of(), null, null, /* hasMoved= */ false, null);

    /**
     * Looks at the old cluster. Staging keeps nothing, because a refresh gives it the settings of its origin. Blocks.
     *
     * @param backup the newest one
     * @param origin as for {@link RoleSettings}. The first text is the {@code postgresql.conf} in the backup's data directory, or empty
     */
    public static PresentConfiguration of(Destination destination, Path root, Header backup, List<String> origin) {
        if (destination.onto() == Destination.Onto.NOTHING
                || destination.becomes() != null
                || destination.config().isWanted()
                || destination.config().isOperators()
                || destination.old().allows(OldCluster.Consent.CONFIG_OF_BACKUP)) {
            return NONE;
        }
        try {
            Path cluster = destination.onto() == Destination.Onto.STOPPED_CLUSTER || RenamedCluster.isClusterIn(root)
                    ? root
                    : RenamedCluster.renamedSince(root, backup.stop().time()).orElse(null);
            return cluster == null ? NONE : new ConfigurationWalk(destination, root, cluster).find(origin);
        } catch (IOException failingDisk) {
            throw new RefusedForSafety(
                    "the configuration of the cluster in '" + root + "' cannot be read: " + SystemWords.of(failingDisk),
                    "to take the backup's files instead, add " + OldCluster.Consent.CONFIG_OF_BACKUP,
                    failingDisk);
        }
    }

    /** Copies the files from the cluster that {@code --in-place} has renamed, and makes them durable. Blocks. */
    public void copyInto(Path root) throws IOException {
        for (FilePath name : names) {
            Path top = name.under(RenamedCluster.renamedFrom(root).get(0));
            if (Files.exists(top)) {
                try (Stream<Path> all = Files.walk(top)) {
                    for (Path entry : all.toList()) {
                        copy(entry, name.under(root).resolve(top.relativize(entry)));
                    }
                }
            }
        }
    }

    private static void copy(Path entry, Path to) throws IOException {
        if (!Files.isDirectory(to, LinkOption.NOFOLLOW_LINKS)) {
            Files.copy(
                    entry,
                    to,
                    StandardCopyOption.REPLACE_EXISTING,
                    StandardCopyOption.COPY_ATTRIBUTES,
                    LinkOption.NOFOLLOW_LINKS);
        }
        if (!Files.isSymbolicLink(to)) {
            SafeDirectory.sync(to);
        }
        SafeDirectory.sync(requireNonNull(to.getParent()));
    }

    @Override
    public String toString() {
        return "PresentConfiguration" + names;
    }
}
