package io.tidemark.pipeline.restore.config;

import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.postgres.startup.ServerConfiguration;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.server.Includes;
import io.tidemark.pipeline.repository.catalog.server.StoredConfiguration;
import io.tidemark.pipeline.restore.directory.SmallConfiguration;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.settings.RoleSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the {@link PresentConfiguration} of a cluster, by following its includes. One use. Blocks. */
final class ConfigurationWalk {
    private static final int MOST_FILES = 1000;

    /** Patroni's copy of the cluster's dynamic configuration. */
    private static final String OF_PATRONI = "patroni.dynamic.json";

    /** A backup replaces these as a whole. pg_tde's files have rules of their own. */
    private static final Pattern OF_DATA = Pattern.compile("base|global|pg_[a-z_]+");

    private final Destination destination;
    private final Path root;
    private final Path cluster;
    private final Set<Path> seen = new HashSet<>();
    private final Set<FilePath> names = new TreeSet<>();

    /** @param cluster where the old cluster is now; its absolute paths still begin with {@code root} */
    ConfigurationWalk(Destination destination, Path root, Path cluster) {
        this.destination = destination;
        this.root = root;
        this.cluster = cluster;
    }

    PresentConfiguration find(List<String> origin) throws IOException {
        Map<String, String> values = ServerConfiguration.ofLastStart(cluster);
        Path first = now(cluster.resolve(values.getOrDefault("config_file", StoredConfiguration.SETTINGS)));
        Path autoConf = RestoredPaths.AUTO_CONF.under(cluster);
        for (Path file : List.of(first, RestoredPaths.CONF.under(cluster), autoConf)) {
            add(file, Includes.Syntax.SETTINGS);
        }
        add(first.resolveSibling(values.getOrDefault("hba_file", StoredConfiguration.HBA)), Includes.Syntax.RULES);
        add(first.resolveSibling(values.getOrDefault("ident_file", StoredConfiguration.IDENT)), Includes.Syntax.RULES);
        for (Path file : ServerConfiguration.certificates(values).keySet()) {
            keep(now(cluster.resolve(file)));
        }
        keep(cluster.resolve(OF_PATRONI));
        String today = Files.isReadable(first) ? ConfigurationPlanner.textOf(first) : null;
        boolean hasMoved = today != null
                && !first.startsWith(cluster)
                && !origin.get(0).isEmpty()
                && destination.lineage() == Destination.Lineage.SAME_CLUSTER
                && Files.notExists(RestoredPaths.CONF.under(cluster), LinkOption.NOFOLLOW_LINKS);
        if (hasMoved) {
            names.add(RestoredPaths.CONF);
        }
        RoleSettings.Was was = Files.exists(RestoredPaths.STANDBY_SIGNAL.under(cluster))
                ? RoleSettings.Was.STANDBY
                : RoleSettings.Was.OTHER;
        return new PresentConfiguration(
                names,
                hasMoved
                        ? today
                        : names.contains(RestoredPaths.CONF)
                                ? ConfigurationPlanner.textOf(RestoredPaths.CONF.under(cluster))
                                : null,
                names.contains(RestoredPaths.AUTO_CONF)
                        ? new RoleSettings(destination, today, origin).fit(WholeFile.SETTINGS.text(autoConf), was)
                        : null,
                hasMoved,
                cluster.equals(root) ? null : cluster);
    }

    private Path now(Path path) {
        Path normal = path.normalize();
        return normal.startsWith(root) ? cluster.resolve(root.relativize(normal)) : normal;
    }

    private void add(Path named, Includes.Syntax syntax) throws IOException {
        Path path = now(named);
        if (!Files.isReadable(path) || seen.size() >= MOST_FILES || !seen.add(path)) {
            return;
        }
        if (Files.isDirectory(path)) {
            keep(path);
            try (Stream<Path> files = Files.list(path)) {
                for (Path file : files.filter(one -> Includes.isReadInDirectory(String.valueOf(one.getFileName())))
                        .toList()) {
                    add(file, syntax);
                }
            }
            return;
        }
        String text = WholeFile.SETTINGS.text(path);
        if (destination.lineage() == Destination.Lineage.COPY || !SmallConfiguration.isOurs(text)) {
            keep(path);
        }
        for (Includes.Include include : Includes.in(path, text, syntax)) {
            Path included = now(include.path());
            if (include.kind() == Includes.Kind.FILE_IF_EXISTS
                    && cluster.equals(included.getParent())
                    && Files.notExists(included, LinkOption.NOFOLLOW_LINKS)) {
                names.add(FilePath.nameOf(included));
            }
            add(included, syntax);
        }
    }

    /** Keeps the entry at the top that holds a path, and the one that holds its target. A restore keeps links anyway. */
    private void keep(Path path) throws IOException {
        if (!Files.isReadable(path)) {
            return;
        }
        for (Path one : List.of(path, path.toRealPath())) {
            if (one.startsWith(cluster) && !one.equals(cluster)) {
                Path top = cluster.resolve(cluster.relativize(one).getName(0));
                FilePath name = FilePath.nameOf(top);
                if (!Files.isSymbolicLink(top)
                        && RestoredPaths.isFromBackup(name)
                        && !OF_DATA.matcher(name.name()).matches()) {
                    names.add(name);
                }
            }
        }
    }
}
