package io.tidemark.pipeline.backup.source;

import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.postgres.startup.ServerConfiguration;
import io.tidemark.pipeline.repository.catalog.server.Includes;
import io.tidemark.pipeline.repository.catalog.server.StoredConfiguration;
import io.tidemark.pipeline.repository.catalog.server.StoredConfiguration.Member;
import io.tidemark.pipeline.repository.catalog.server.StoredConfiguration.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Follows the configuration of a server through all files that it includes. One use. Blocks. */
final class ConfigurationSearch {
    private static final List<String> OF_DEBIAN = List.of("start.conf", "pg_ctl.conf", "environment");
    private static final Pattern CONFIG_FILE = Pattern.compile("config_file=([^\"\\n]+)\"");
    private static final int MOST_FILES = 1000;

    private final HostFiles source;
    private final Path dataDirectory;
    private final Map<Path, Member> files = new LinkedHashMap<>();
    private final Set<Path> directories = new LinkedHashSet<>();
    private final Set<Path> seen = new HashSet<>();
    private final SortedMap<Path, String> unread = new TreeMap<>();
    private long bytes;

    /** @param dataDirectory as the server names it */
    ConfigurationSearch(HostFiles source, Path dataDirectory) {
        this.source = source;
        this.dataDirectory = dataDirectory.normalize();
    }

    /** Finds the configuration with which a stopped server ran last. PostgreSQL keeps the options of its last start in a file. */
    static FoundConfiguration ofStopped(Path dataDirectory, List<Path> listed) throws IOException {
        Path options = dataDirectory.resolve("postmaster.opts");
        Matcher named = CONFIG_FILE.matcher(Files.isReadable(options) ? WholeFile.SMALL.text(options) : "");
        Path settings = dataDirectory.resolve(named.find() ? named.group(1) : StoredConfiguration.SETTINGS);
        Map<String, String> values = new HashMap<>(Map.of("config_file", settings.toString()));
        ServerConfiguration.read(settings).entries().forEach(entry -> values.put(entry.name(), entry.value()));
        return new ConfigurationSearch(HostFiles.local(), dataDirectory).find(values, listed);
    }

    /**
     * @param settings the server's, as far as they are known
     * @param listed further files and directories
     */
    FoundConfiguration find(Map<String, String> settings, List<Path> listed) {
        Path first = dataDirectory
                .resolve(settings.getOrDefault("config_file", StoredConfiguration.SETTINGS))
                .normalize();
        Map<String, Path> main = Map.of(
                StoredConfiguration.SETTINGS, first,
                StoredConfiguration.HBA,
                        first.resolveSibling(settings.getOrDefault("hba_file", StoredConfiguration.HBA))
                                .normalize(),
                StoredConfiguration.IDENT,
                        first.resolveSibling(settings.getOrDefault("ident_file", StoredConfiguration.IDENT))
                                .normalize());
        new TreeMap<>(main)
                .forEach((name, path) -> add(
                        path,
                        name.equals(StoredConfiguration.SETTINGS) ? Role.SETTINGS : Role.RULES,
                        Includes.Kind.FILE));
        if (files.containsKey(first) && !first.startsWith(dataDirectory)) {
            OF_DEBIAN.forEach(name -> add(first.resolveSibling(name), Role.DEBIAN, Includes.Kind.FILE_IF_EXISTS));
        }
        listed.forEach(path -> add(path.normalize(), Role.LISTED, Includes.Kind.FILE));
        boolean isUsual = directories.isEmpty()
                && files.values().stream().allMatch(file -> file.isInBackup() && main.containsValue(file.path()));
        if (!isUsual && hasOurName()) {
            return new FoundConfiguration(
                    null,
                    Map.of(
                            dataDirectory.resolve(StoredConfiguration.NAME),
                            "the configuration is stored under this name: remove the file"));
        }
        return new FoundConfiguration(
                isUsual
                        ? null
                        : new StoredConfiguration(
                                dataDirectory, main, List.copyOf(files.values()), List.copyOf(directories)),
                unread);
    }

    /** An earlier Tidemark restores that file like any other. */
    private boolean hasOurName() {
        try {
            return !(source.at(dataDirectory.resolve(StoredConfiguration.NAME)) instanceof HostFiles.Absent);
        } catch (IOException unreadable) {
            return true;
        }
    }

    private void add(Path path, Role role, Includes.Kind kind) {
        if (!seen.add(path)) {
            return;
        }
        try {
            if (seen.size() > MOST_FILES) {
                throw new IOException("there are more than " + MOST_FILES + " configuration files");
            }
            HostFiles.Found found = source.at(path);
            if (found instanceof HostFiles.Text text) {
                addFile(path, role, text);
            } else if (found instanceof HostFiles.Listing listing) {
                directories.add(path);
                listing.names().stream()
                        .filter(name -> role == Role.LISTED || Includes.isReadInDirectory(name))
                        .forEach(name -> add(path.resolve(name), role, Includes.Kind.FILE_IF_EXISTS));
            } else if (kind != Includes.Kind.FILE_IF_EXISTS) {
                throw new IOException("it does not exist");
            }
        } catch (IOException e) {
            // The backup itself has the files in the data directory.
            if (!path.startsWith(dataDirectory) && unread.size() < MOST_FILES) {
                unread.put(path, SystemWords.of(e));
            }
        }
    }

    private void addFile(Path path, Role role, HostFiles.Text text) throws IOException {
        if (bytes + text.text().length() > StoredConfiguration.MOST_BYTES) {
            throw new IOException(
                    "all configuration files together may have " + StoredConfiguration.MOST_BYTES + " bytes");
        }
        bytes += text.text().length();
        files.put(
                path,
                new Member(path, role, text.mode(), text.text(), path.startsWith(dataDirectory) && !text.isLink()));
        if (role == Role.SETTINGS || role == Role.RULES) {
            Includes.in(path, text.text(), role == Role.SETTINGS ? Includes.Syntax.SETTINGS : Includes.Syntax.RULES)
                    .forEach(include -> add(include.path(), role, include.kind()));
        }
    }
}
