package io.tidemark.pipeline.restore.config;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.postgres.startup.ServerConfiguration;
import io.tidemark.pipeline.repository.catalog.server.StoredConfiguration;
import io.tidemark.pipeline.restore.settings.AutoConf;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The clusters that Debian manages on this host. Each is a directory {@code VERSION/NAME} with a {@code postgresql.conf} that names
 * the data directory. Blocks.
 *
 * @param root usually {@code /etc/postgresql}
 */
public record DebianClusters(Path root) {
    static final int USUAL_PORT = 5432;

    /** Debian's own commands use the same variable to find the configuration of clusters. */
    public static DebianClusters ofThisHost() {
        return new DebianClusters(Path.of(System.getenv().getOrDefault("PG_CLUSTER_CONF_ROOT", "/etc/postgresql")));
    }

    /** Returns the directory of the cluster with this data directory. */
    public Optional<Path> of(Path data) {
        return all().filter(cluster -> isFor(cluster.resolve(StoredConfiguration.SETTINGS), data))
                .findFirst();
    }

    private Stream<Path> all() {
        return entries(root).stream().flatMap(version -> entries(version).stream());
    }

    /** Returns the ports of all clusters, also of those that are stopped. */
    Set<Integer> ports() {
        return all().flatMap(DebianClusters::portsOf).collect(Collectors.toCollection(HashSet::new));
    }

    /** Returns the directory of a cluster that has this port, and another data directory than this one. */
    public Optional<Path> otherWith(int port, Path data) {
        return all().filter(cluster -> !isFor(cluster.resolve(StoredConfiguration.SETTINGS), data)
                        && portsOf(cluster).anyMatch(one -> one == port))
                .findFirst();
    }

    private static Stream<Integer> portsOf(Path cluster) {
        Path settings = cluster.resolve(StoredConfiguration.SETTINGS);
        return Files.exists(settings)
                ? Stream.concat(
                        Stream.of(portOf(cluster)),
                        setting(settings, "data_directory")
                                .flatMap(data -> setting(Path.of(data, "postgresql.auto.conf"), "port"))
                                .flatMap(DebianClusters::port)
                                .stream())
                : Stream.empty();
    }

    /** Returns the port that the files in a cluster's directory set. */
    static int portOf(Path cluster) {
        return setting(cluster.resolve(StoredConfiguration.SETTINGS), "port")
                .flatMap(DebianClusters::port)
                .orElse(USUAL_PORT);
    }

    /** Returns empty if the text is not a port. */
    public static Optional<Integer> port(String value) {
        return Optional.of(value.strip())
                .filter(text -> text.matches("[0-9]{1,5}"))
                .map(Integer::valueOf)
                .filter(port -> port < 1 << 16);
    }

    private static Optional<String> setting(Path file, String name) {
        try {
            return ServerConfiguration.read(file).entries().stream()
                    .filter(entry -> entry.name().equals(name))
                    .map(ServerConfiguration.Entry::value)
                    .reduce((earlier, later) -> later);
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    /** Returns the file to which {@code pg_ctlcluster} sends the output of a cluster's server. */
    public static Path logOf(Path cluster) {
        Path link = cluster.resolve("log");
        return Files.isSymbolicLink(link)
                ? link
                : Path.of("/var/log/postgresql", "postgresql-" + nameOf(cluster, "-") + ".log");
    }

    /** Returns the version and the name of a cluster. */
    public static String nameOf(Path cluster, String between) {
        return requireNonNull(cluster.getParent()).getFileName() + between + cluster.getFileName();
    }

    private static boolean isFor(Path configuration, Path data) {
        try {
            String text = WholeFile.SETTINGS.text(configuration);
            Path named = AutoConf.line("data_directory", List.of(text))
                    .map(AutoConf::value)
                    .map(Path::of)
                    .orElse(null);
            return named != null && (named.equals(data) || Files.isSameFile(named, data));
        } catch (IOException | IllegalArgumentException e) {
            return false;
        }
    }

    private static List<Path> entries(Path directory) {
        try (Stream<Path> all = Files.list(directory)) {
            return all.sorted().toList();
        } catch (IOException | UncheckedIOException e) {
            return List.of();
        }
    }
}
