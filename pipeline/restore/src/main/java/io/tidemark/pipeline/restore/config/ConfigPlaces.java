package io.tidemark.pipeline.restore.config;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.server.StoredConfiguration;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.request.ConfigChoice;
import io.tidemark.pipeline.restore.request.Destination;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Says where the stored configuration files go. They all lie below one directory, which the backup has no part in choosing.
 *
 * @param root the restored data directory
 * @param base the directory for files that were outside of the origin's data directory; may be {@code root}
 * @param isDebian whether Debian's tools find the cluster in {@code base}
 * @param isTaken says whether the restored data directory has an entry of this name from the backup
 */
record ConfigPlaces(StoredConfiguration stored, Path root, Path base, boolean isDebian, Predicate<String> isTaken) {
    private static final String OTHERS = "included";

    /** Debian's data directories are {@code …/VERSION/NAME}, so the target tells which cluster is meant. Blocks. */
    static ConfigPlaces choose(
            StoredConfiguration stored, Destination destination, Path root, int major, Predicate<String> isTaken) {
        ConfigChoice choice = destination.config();
        Path ofVersion = choice.debian().resolve(Integer.toString(major));
        Path base = choice.directory();
        if (base == null
                && !destination.isScratch()
                && stored.files().stream().anyMatch(file -> file.role() == StoredConfiguration.Role.DEBIAN)) {
            Path target = destination.directory().toAbsolutePath().normalize();
            boolean isAsOnDebian = target.resolveSibling(".").normalize().endsWith(Integer.toString(major))
                    && Files.isDirectory(choice.debian());
            base = new DebianClusters(choice.debian())
                    .of(target)
                    .orElse(isAsOnDebian ? ofVersion.resolve(String.valueOf(target.getFileName())) : null);
        }
        return new ConfigPlaces(
                stored, root, base == null ? root : base, base != null && ofVersion.equals(base.getParent()), isTaken);
    }

    Path settingsFile() {
        return requireNonNull(stored.main().get(StoredConfiguration.SETTINGS));
    }

    /** Returns whether {@code postgresql.conf} goes where Debian's tools look for it. */
    boolean makesDebianCluster() {
        return isDebian && of(settingsFile()).equals(base.resolve(StoredConfiguration.SETTINGS));
    }

    /** Returns whether the configuration or the data lie elsewhere than on the origin. */
    boolean hasMoved() {
        return !of(settingsFile()).equals(settingsFile()) || !root.equals(stored.dataDirectory());
    }

    /** Returns where the restored server finds what the origin had at this path. A path that the backup knows nothing of stays. */
    Path of(Path origins) {
        Path beside = origins.getParent();
        if (origins.startsWith(stored.dataDirectory())) {
            return root.resolve(stored.dataDirectory().relativize(origins));
        }
        if (stored.file(origins).isEmpty() && !stored.directories().contains(origins)) {
            return origins;
        }
        for (Map.Entry<String, Path> main : stored.main().entrySet()) {
            if (main.getValue().equals(origins) && isFree(main.getKey())) {
                return base.resolve(main.getKey());
            }
        }
        Path directory = settingsFile().resolveSibling(".").normalize();
        if (beside != null && beside.startsWith(directory)) {
            Path within = directory.relativize(origins);
            String top = within.getName(0).toString();
            if (isFree(top) && !stored.main().containsKey(top)) {
                return base.resolve(within);
            }
        }
        String others = OTHERS;
        for (int i = 2; !isFree(others); i++) {
            others = OTHERS + i;
        }
        return base.resolve(others).resolve(origins.subpath(0, origins.getNameCount()));
    }

    /** No stored file may take the place of one that PostgreSQL or the restore gives a meaning in the data directory. */
    private boolean isFree(String name) {
        return !base.equals(root)
                || (!isTaken.test(name)
                        && RestoredPaths.isFromBackup(FilePath.of(name))
                        && !name.equals("postgresql.auto.conf"));
    }
}
