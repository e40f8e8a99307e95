package io.tidemark.pipeline.restore.config;

import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.server.StoredConfiguration;
import io.tidemark.pipeline.repository.catalog.server.StoredConfiguration.Member;
import io.tidemark.pipeline.restore.settings.AutoConf;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All configuration that one backup has. Secret. Pure.
 *
 * @param autoConf the text of {@code postgresql.auto.conf}
 * @param certificates the TLS files in its data directory
 */
public record BackupConfiguration(
        Header backup, StoredConfiguration stored, String autoConf, List<Member> certificates) {
    private static final String GONE = "# The newest backup has no such file, so the restore has emptied it.\n";

    /** Returns the files in the data directory, by their paths in it. */
    private SortedMap<Path, Member> inData() {
        SortedMap<Path, Member> files = new TreeMap<>();
        Stream.concat(stored.files().stream(), certificates.stream())
                .filter(file -> file.isInBackup() && file.path().startsWith(stored.dataDirectory()))
                .forEach(file -> files.put(stored.dataDirectory().relativize(file.path()), file));
        return files;
    }

    /** Returns the paths of the files that are in the data directory. */
    public Set<Path> pathsInData() {
        return inData().keySet();
    }

    /** Returns whether a restore without {@code --with-config} brings {@code postgresql.conf} back. */
    public boolean hasSettingsInData() {
        return inData().containsKey(Path.of(StoredConfiguration.SETTINGS));
    }

    /**
     * Returns the files that turn a restored data directory of an older backup into one with this configuration.
     *
     * @param isRestored says whether the older backup has a path
     */
    public SortedMap<Path, Member> over(BackupConfiguration older, Path root, Predicate<Path> isRestored) {
        SortedMap<Path, Member> own = inData();
        // A file in an included directory would count without being named.
        older.inData().forEach((path, file) -> {
            if (stored.directories()
                    .contains(stored.dataDirectory().resolve(path).getParent())) {
                own.putIfAbsent(path, new Member(path, file.role(), file.mode(), GONE, /* isInBackup= */ true));
            }
        });
        SortedMap<Path, Member> files = new TreeMap<>();
        own.forEach((path, file) -> files.put(
                root.resolve(path),
                new Member(root.resolve(path), file.role(), file.mode(), file.text(), isRestored.test(path))));
        return files;
    }

    /** Returns the names of the settings and of the other files in which two backups differ. It has no values, which may be secret. */
    public SortedSet<String> differencesFrom(BackupConfiguration other) {
        Map<String, String> own = contents();
        Map<String, String> others = other.contents();
        return Stream.concat(own.keySet().stream(), others.keySet().stream())
                .filter(name -> !Objects.equals(own.get(name), others.get(name)))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private Map<String, String> contents() {
        Map<String, String> contents = new HashMap<>();
        (ConfigurationPlanner.ofOrigin(stored) + "\n" + autoConf)
                .lines()
                .filter(line -> !AutoConf.name(line).isEmpty())
                .forEach(line -> contents.put(AutoConf.name(line), AutoConf.value(line)));
        Stream.concat(stored.files().stream(), certificates.stream())
                .filter(file -> file.role() != StoredConfiguration.Role.SETTINGS)
                .forEach(
                        file -> contents.merge(String.valueOf(file.path().getFileName()), file.text(), String::concat));
        return contents;
    }

    @Override
    public String toString() {
        return "BackupConfiguration of " + backup.label();
    }
}
