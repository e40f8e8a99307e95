package io.tidemark.pipeline.backup.source;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.backup.request.BackupSettings;
import io.tidemark.pipeline.backup.request.SourceFailure;
import io.tidemark.pipeline.repository.catalog.server.StoredConfiguration;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The files that a running server needs besides its data. The methods block. */
final class OnlineConfiguration {
    private OnlineConfiguration() {}

    /**
     * Finds its configuration. If the server has its data directory under another path, as in a container, it also has other files in {@code /etc}.
     *
     * @param here the data directory on this machine; null if only the server can read it
     * @param listed further files and directories that the user wants in the backup
     */
    static FoundConfiguration of(ServerSession session, @Nullable Path here, List<Path> listed) {
        OnlineServer server = session.server();
        Path directory = server.dataDirectory().orElse(null);
        try {
            if (directory == null) {
                return here == null ? FoundConfiguration.NONE : ConfigurationSearch.ofStopped(here, listed);
            }
            boolean isLocal = here != null && Files.exists(directory) && Files.isSameFile(here, directory);
            HostFiles remote = session.files();
            return new ConfigurationSearch(isLocal ? HostFiles.local().orElse(remote) : remote, directory)
                    .find(server.settings(), listed);
        } catch (IOException e) {
            throw SourceFailure.ofSource(e);
        } catch (UncheckedIOException e) {
            throw SourceFailure.ofSource(requireNonNull(e.getCause()));
        }
    }

    /** Fails if {@code backup.exclude} names one of these files. {@link OnlineReading} checks the tablespaces, when the server names them. */
    static void requireKept(BackupSettings settings, OnlineKeys keys, FoundConfiguration configuration) {
        if (settings.excluded().paths().isEmpty()) {
            return;
        }
        StoredConfiguration stored = configuration.stored();
        settings.excluded()
                .requireKept(
                        stored == null ? keys.server().dataDirectory().orElse(null) : stored.dataDirectory(),
                        NeededFiles.of(
                                keys.server().settings(),
                                configuration,
                                keys.seen().files()));
    }
}
