package io.tidemark.pipeline.restore.settings;

import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.hint.OwnCommand;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.restore.request.KeyChoice;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Proposes the principal key for a cluster that is refreshed from another one. */
public final class OwnPrincipalKey {
    private OwnPrincipalKey() {}

    /**
     * Returns the options of {@code restore} that create a key with the cluster's name. It goes to a global provider that the origin uses. If
     * there is none outside of the origin's data directory, it goes into a key ring beside the new directory.
     *
     * @param files the origin's key files
     */
    public static List<OwnCommand.Option> options(
            TdeFiles files, ClusterSettings origin, String cluster, Path directory) {
        Optional<String> shared = Stream.concat(
                        Stream.ofNullable(files.headers().get(TdeFiles.WAL_KEYS)),
                        new TreeMap<>(files.inUse().headers()).values().stream())
                .map(PrincipalKeyHeader::info)
                .filter(key -> TdeFiles.providerOwner(key) == PrincipalKeyHeader.Info.SERVER)
                .flatMap(key -> files.provider(key).stream())
                .filter(provider -> TdeFiles.canServeACopy(provider, origin.dataDirectory()))
                .map(ProviderFile.Provider::name)
                .filter(name -> !name.contains(":") && !name.contains("="))
                .findFirst();
        String provider = shared.orElse(cluster + "-keyring");
        List<OwnCommand.Option> options = new ArrayList<>();
        if (shared.isEmpty()) {
            options.add(
                    new OwnCommand.Option("--set", "keys.provider." + provider + ".file=" + directory + ".keyring"));
        }
        options.add(new OwnCommand.Option("--principal-key", new KeyChoice.Named(provider, cluster).toString()));
        options.add(new OwnCommand.Option("--create-principal-key", null));
        return options;
    }
}
