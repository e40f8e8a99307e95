package io.tidemark.pipeline.restore.config;

import io.tidemark.pipeline.repository.catalog.server.StoredConfiguration.Member;
import io.tidemark.pipeline.restore.files.ManifestSurvey;
import io.tidemark.pipeline.restore.request.OldCluster;
import io.tidemark.pipeline.restore.request.ServerSetting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a restore does about the configuration files of its server. Secret, because it has their content.
 *
 * @param base the directory that all files outside of the data directory lie in or below
 * @param files what is written, by the new paths
 * @param settings the text of {@code postgresql.conf} with all that it includes, as far as that is known; null if only the files in the
 *     data directory count
 * @param settingsFile the restored server's {@code postgresql.conf}; null if the restore does not write one
 * @param debian null unless the files make the server one of Debian's clusters
 * @param present what is kept of the cluster that is replaced
 */
public record ConfigurationPlan(
        Path base,
        SortedMap<Path, Member> files,
        SortedSet<Path> directories,
        @Nullable String settings,
        @Nullable Path settingsFile,
        List<String> notes,
        @Nullable Debian debian,
        PresentConfiguration present) {
    /**
     * A server that {@code pg_ctlcluster} will start.
     *
     * @param overrides for {@code postgresql.auto.conf}, where the origin's port would win over that of a copy
     */
    public record Debian(int port, List<ServerSetting> overrides) {}

    /** Returns a plan that writes nothing. */
    public static ConfigurationPlan none(Path root) {
        return new ConfigurationPlan(
                root, new TreeMap<>(), new TreeSet<>(), null, null, List.of(), null, PresentConfiguration.NONE);
    }

    /** Returns the same plan for a server that keeps these files. What the plan says about the backup's {@code postgresql.conf} may no longer hold then. */
    public ConfigurationPlan keeping(PresentConfiguration kept) {
        if (kept.names().isEmpty()) {
            return this;
        }
        List<String> all = new ArrayList<>(kept.settings() == null ? notes : List.of());
        all.add("the cluster keeps "
                + (kept.renamed() == null
                        ? "today's configuration files"
                        : "the configuration files of '" + kept.renamed() + "', which are newer than all backups")
                + "; " + OldCluster.Consent.CONFIG_OF_BACKUP
                + " takes those of the backup");
        return new ConfigurationPlan(
                base,
                files,
                directories,
                kept.settings() == null ? settings : kept.settings(),
                settingsFile,
                all,
                debian,
                kept);
    }

    /**
     * Returns the same plan with the files of a later backup.
     *
     * @param inData replace those of the restored backup, unless this plan has adapted them
     */
    public ConfigurationPlan withNewerFiles(SortedMap<Path, Member> inData, String autoConf) {
        SortedMap<Path, Member> all = new TreeMap<>(inData);
        files.forEach((path, file) -> all.merge(
                path,
                file,
                (later, adapted) -> new Member(path, file.role(), file.mode(), adapted.text(), later.isInBackup())));
        return new ConfigurationPlan(
                base,
                all,
                directories,
                settings,
                settingsFile,
                notes,
                debian,
                new PresentConfiguration(Set.of(), settings, autoConf, /* hasMoved= */ false, null));
    }

    public ConfigurationPlan noting(List<String> more) {
        return new ConfigurationPlan(
                base,
                files,
                directories,
                settings,
                settingsFile,
                Stream.concat(notes.stream(), more.stream()).toList(),
                debian,
                present);
    }

    /** Whether the restored directory gets a {@code postgresql.auto.conf} from the backup or from the old cluster. */
    public boolean hasAutoConf(ManifestSurvey survey) {
        return survey.hasAutoConf() || present.autoConf() != null;
    }

    /** Returns the settings that {@code postgresql.auto.conf} needs for these files to count. */
    public List<ServerSetting> overrides() {
        return debian == null ? List.of() : debian.overrides();
    }

    /** Returns the names in the data directory that come from this plan alone. */
    public Set<String> namesAtTop(Path root, Predicate<String> isInBackup) {
        return Stream.concat(files.keySet().stream(), directories.stream())
                .filter(path -> path.startsWith(root) && !path.equals(root))
                .map(path -> root.relativize(path).getName(0).toString())
                .filter(isInBackup.negate())
                .collect(Collectors.toSet());
    }

    /** Returns how many entries a directory of the backup gets from this plan alone. */
    public int entriesIn(Path directory, Predicate<Path> isDirectoryOfBackup) {
        return (int) files.values().stream()
                .filter(file -> !file.isInBackup() && file.path().startsWith(directory))
                .map(file -> directory.resolve(directory.relativize(file.path()).getName(0)))
                .filter(isDirectoryOfBackup.negate())
                .distinct()
                .count();
    }

    /** Writes the files, and makes them durable. Blocks. */
    public void write(Path root) throws IOException {
        ConfigWriter writer = new ConfigWriter(root, base);
        for (Path directory : directories) {
            writer.makeDirectory(directory);
        }
        for (Member file : files.values()) {
            writer.write(file);
        }
    }

    @Override
    public String toString() {
        return "ConfigurationPlan" + files.keySet();
    }
}
