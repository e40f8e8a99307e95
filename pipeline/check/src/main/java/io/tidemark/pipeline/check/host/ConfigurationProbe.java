package io.tidemark.pipeline.check.host;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.config.SettingOrigin;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Reports what is configured and where it comes from. It does not check whether others can write the file: reading the
 * configuration has already checked that, and fails before any probe runs. */
public record ConfigurationProbe(
        EffectiveConfiguration effective, ClusterSettings cluster, List<RepositorySettings> repositories)
        implements Probe {

    /** Returns when the configuration file was last written; the epoch if there is none. Blocks. */
    public static Instant changed(EffectiveConfiguration effective) {
        return effective.lines().stream()
                .flatMap(line -> line.origin().inFile().stream())
                .distinct()
                .map(file -> Path.of(file).toFile().lastModified())
                .max(Comparator.naturalOrder())
                .map(Instant::ofEpochMilli)
                .orElse(Instant.EPOCH);
    }

    @Override
    public void examine(ProbeReport report) {
        report.ok("cluster \"" + cluster.name() + "\", "
                + repositories.stream()
                        .map(repository -> "repository \"" + repository.name() + "\""
                                + (repository.required() ? "" : " (optional)"))
                        .collect(Collectors.joining(", "))
                + ", from " + origins());
        effective
                .remarks()
                .forEach(remark -> report.warn(remark, "rename the variable, or remove it from the environment"));
        if (repositories.stream().noneMatch(RepositorySettings::required)) {
            report.warn(
                    "no repository is required: a segment counts as archived when it is in any of them",
                    "repository." + repositories.get(0).name() + ".required: true");
        }
        Path dataDirectory = cluster.dataDirectory();
        if (dataDirectory == null) {
            report.warn(
                    "cluster." + cluster.name()
                            + ".data-directory is not configured: archive-push can find it only by its"
                            + " working directory",
                    "cluster." + cluster.name() + ".data-directory: what SHOW data_directory says");
        } else {
            repositories.stream()
                    .filter(repository -> repository.place() instanceof RepositoryPlace.Directory place
                            && place.directory().startsWith(dataDirectory))
                    .forEach(repository -> report.warn(
                            "repository \"" + repository.name() + "\" is in the data directory whose backups it holds",
                            "move it to another disk, or better, to another machine"));
        }
    }

    private String origins() {
        TreeSet<String> origins = new TreeSet<>();
        for (EffectiveConfiguration.Line line : effective.lines()) {
            SettingOrigin origin = line.origin();
            if (origin.isGiven()) {
                origins.add(
                        origin.isEnvironment()
                                ? "the environment"
                                : origin.inFile().orElse(origin.text()));
            }
        }
        return origins.isEmpty() ? "defaults" : String.join(", ", origins);
    }
}
