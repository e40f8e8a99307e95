package io.tidemark.pipeline.restore.host;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.restore.config.DebianClusters;
import io.tidemark.pipeline.restore.directory.RenamedCluster;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the command that starts the restored server on this host. Debian keeps the configuration in {@code
 * /etc/postgresql/VERSION/NAME}, where {@code pg_ctl} does not find it. Blocks.
 *
 * @param clusters the directory in which Debian keeps the configuration of its clusters
 */
public record StartCommand(Path clusters) {
    private static final int MAX_OPTIONS_BYTES = 64 << 10;
    private static final Pattern CONFIG_FILE = Pattern.compile("config_file=([^\"\n]+)\"");

    /** Returns the command for a restore that has been carried out. */
    public String of(RestorePlan plan) {
        Path data = plan.directory();
        Optional<List<String>> debian = debian(data);
        if (debian.isPresent()) {
            return String.join(" ", debian.get());
        }
        String start =
                program(plan.draft().backup().cluster().postgres()) + " start -D " + ShellWord.of(data.toString());
        boolean isCopy = plan.request().destination().needsOtherPort();
        if (plan.configurationElsewhere().isPresent()) {
            return start + " -o "
                    + ShellWord.of((isCopy ? "-p 5433 " : "")
                            + option(plan.configurationElsewhere().orElseThrow().toString()));
        }
        if (isCopy) {
            return start + " -o '-p 5433'";
        }
        if (Files.exists(data.resolve("postgresql.conf"))) {
            return start;
        }
        String configuration = usedBefore(data).orElse("/PATH/TO/postgresql.conf");
        return start + " -o " + ShellWord.of(option(configuration));
    }

    /** pg_ctl gives its options to a shell. */
    private static String option(String configuration) {
        return "-c config_file=" + ShellWord.of(configuration).replace('\'', '"');
    }

    /** Returns Debian's command if Debian manages this cluster. */
    public Optional<List<String>> debian(Path data) {
        return new DebianClusters(clusters)
                .of(data)
                .map(cluster -> List.of(
                        "pg_ctlcluster",
                        requireNonNull(cluster.getParent()).getFileName().toString(),
                        cluster.getFileName().toString(),
                        "start"));
    }

    /** Returns where the output of the server goes if Debian's command starts it. */
    public Optional<Path> debianLog(Path data) {
        return new DebianClusters(clusters).of(data).map(DebianClusters::logOf);
    }

    /**
     * Returns the configuration file of the server that was there before. PostgreSQL keeps the options of its last start in a
     * file. Source: PostgreSQL 17, {@code CreateOptsFile}.
     */
    public static Optional<String> usedBefore(Path data) {
        try {
            for (Path cluster : RenamedCluster.clustersAt(data)) {
                Path options = cluster.resolve("postmaster.opts");
                if (Files.isRegularFile(options) && Files.size(options) < MAX_OPTIONS_BYTES) {
                    Matcher found = CONFIG_FILE.matcher(WholeFile.SMALL.text(options));
                    if (found.find()) {
                        return Optional.of(found.group(1));
                    }
                }
            }
        } catch (IOException e) {
            return Optional.empty();
        }
        return Optional.empty();
    }

    /**
     * Returns the path of {@code pg_ctl}. Debian and Red Hat have a directory for each major version, which is usually not in
     * the PATH.
     */
    private static String program(int major) {
        return Stream.of("/usr/lib/postgresql/" + major + "/bin/pg_ctl", "/usr/pgsql-" + major + "/bin/pg_ctl")
                .filter(program -> Files.isExecutable(Path.of(program)))
                .findFirst()
                .orElse("pg_ctl");
    }
}
