package io.tidemark.pipeline.cli.daemon;

import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.pipeline.archive.Origin;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.daemon.protocol.Call;
import io.tidemark.pipeline.daemon.protocol.CallerView;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks that the paths which a call uses mean the same for the daemon as for the caller. Blocks. */
final class SharedPaths {
    private SharedPaths() {}

    /**
     * Returns a path under which the two see different things; empty if there is none.
     *
     * @param file the WAL file that the call reads or writes; null for none
     */
    static Optional<Path> firstDifferent(
            Call call, EffectiveConfiguration asked, ClusterSettings cluster, @Nullable Path file) {
        // Reception has declined the callers that cannot be seen.
        CallerView view = CallerView.of(call).orElse(null);
        if (view == null || view.isOurs()) {
            return Optional.empty();
        }
        Path data = Origin.directory(cluster.dataDirectory(), call.workingDirectory());
        List<Path> paths = new ArrayList<>(List.of(data, data.resolve("pg_wal"), data.resolve("pg_tde")));
        if (file != null) {
            paths.add(call.workingDirectory().resolve(file).resolveSibling("."));
        }
        if (!asked.file().name().equals("/dev/null")) {
            paths.add(call.workingDirectory().resolve(asked.file().name()));
        }
        for (RepositorySettings repository :
                asked.configuration().repositories().values()) {
            if (repository.place() instanceof RepositoryPlace.Directory place) {
                Path root = place.directory().resolve(cluster.name());
                if (repository.required()) {
                    paths.add(root);
                } else if (!view.sharesMount(root)) {
                    return Optional.of(root);
                }
            }
        }
        Stream<String> keys = asked.lines().stream()
                .filter(line -> line.key().startsWith("keys.")
                        ? !line.key().equals("keys.memory")
                        : line.key().startsWith("repository.") && !line.key().endsWith(".directory"))
                .map(line -> line.value().replaceFirst("^file:", ""));
        Stream.concat(keys, providerSettings(data))
                .filter(value -> value.startsWith("/"))
                .map(Path::of)
                .forEach(paths::add);
        return paths.stream().filter(path -> !view.shares(path)).findFirst();
    }

    /** Returns the settings of pg_tde's global providers, which name key rings, tokens and certificates. */
    private static Stream<String> providerSettings(Path data) {
        try {
            return ProviderFile.readUndamaged(
                            ByteBuffer.wrap(WholeFile.KEYS.bytes(data.resolve("pg_tde/1664_providers"))))
                    .providers()
                    .stream()
                    .flatMap(provider -> provider.options().fields().values().stream());
        } catch (IOException none) {
            return Stream.empty();
        }
    }
}
