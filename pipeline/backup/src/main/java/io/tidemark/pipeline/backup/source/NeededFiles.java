package io.tidemark.pipeline.backup.source;

import io.tidemark.pipeline.keys.tde.TdeDirectory;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.postgres.startup.ServerConfiguration;
import io.tidemark.pipeline.repository.catalog.server.StoredConfiguration;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Finds the files that a server needs besides those whose names all servers share, so that {@code backup.exclude} cannot name them. */
public final class NeededFiles {

    private NeededFiles() {}

    /** Returns what each file is. Tablespaces are not among them. */
    public static Map<Path, String> of(Map<String, String> settings, FoundConfiguration configuration, TdeFiles keys) {
        Map<Path, String> needed = new HashMap<>();
        ServerConfiguration.certificates(settings).forEach((path, name) -> needed.put(path, "its " + name));
        StoredConfiguration stored = configuration.stored();
        if (stored != null) {
            Stream.concat(stored.files().stream().map(StoredConfiguration.Member::path), stored.directories().stream())
                    .forEach(path -> needed.put(path, "a part of its configuration"));
        }
        // A provider that no key uses today may get one before the recovery target.
        for (long owner : keys.providerOwners()) {
            keys.providers(owner).stream()
                    .flatMap(file -> file.providers().stream())
                    .forEach(provider -> TdeFiles.filesOf(provider)
                            .forEach(path ->
                                    needed.put(Path.of(path), "a file of pg_tde's key provider " + provider.name())));
        }
        return needed;
    }

    /** Does the same by the files of a data directory on this host, with its tablespaces. Blocks. */
    public static Map<Path, String> in(Path dataDirectory, List<Path> listed) throws IOException {
        Map<Path, String> needed = of(
                ServerConfiguration.ofLastStart(dataDirectory),
                ConfigurationSearch.ofStopped(dataDirectory, listed),
                TdeDirectory.read(dataDirectory, TdeFiles.Scope.FULL));
        try (DirectoryStream<Path> links = Files.newDirectoryStream(dataDirectory.resolve("pg_tblspc"))) {
            links.forEach(link -> needed.put(link, "a tablespace"));
        }
        return needed;
    }
}
