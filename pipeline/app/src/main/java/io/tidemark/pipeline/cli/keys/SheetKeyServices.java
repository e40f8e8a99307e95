package io.tidemark.pipeline.cli.keys;

import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.keys.tde.TdeDirectory;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The lines of the recovery sheet that name each KMS, and the files with which a host logs in there. No backup has those files. */
final class SheetKeyServices {
    /** A key file is one setting. Each kind of server has a group of them. */
    private static final Pattern OF_A_SERVICE = Pattern.compile("keys\\.provider\\.[^.]+\\.[^.]+\\..*");

    private SheetKeyServices() {}

    /** @param data the data directory; null if none is configured */
    static List<String> of(EffectiveConfiguration configuration, @Nullable Path data) {
        List<String> lines = new ArrayList<>();
        configuration.lines().stream()
                .filter(line -> line.origin().isGiven()
                        && OF_A_SERVICE.matcher(line.key()).matches())
                .forEach(line -> lines.add("KMS           " + line.key() + "=" + line.shown()));
        if (data != null && Files.isDirectory(data.resolve(TdeFiles.DIRECTORY))) {
            try {
                TdeFiles files = TdeDirectory.read(data, TdeFiles.Scope.WAL).inUse();
                files.providerOwners().stream()
                        .flatMap(owner -> files.providers(owner).stream())
                        .flatMap(file -> file.providers().stream())
                        .map(provider -> describe(provider.options()))
                        .distinct()
                        .forEach(lines::addAll);
            } catch (TidemarkException unreadable) {
                lines.add("pg_tde        its key providers cannot be read: " + unreadable.getMessage());
            }
        }
        return lines;
    }

    private static List<String> describe(ProviderFile.Options options) {
        return switch (options.type()) {
            case FILE -> withFiles("key ring", Stream.of(((ProviderFile.FileOptions) options).path()));
            case VAULT_V2 -> {
                var vault = (ProviderFile.VaultOptions) options;
                yield withFiles(
                        "Vault " + vault.url().replaceFirst("//[^/]*@", "//") + ", mount " + vault.mountPath(),
                        Stream.of(vault.tokenPath(), vault.caPath()));
            }
            case KMIP -> {
                var kmip = (ProviderFile.KmipOptions) options;
                yield withFiles(
                        "KMIP server " + kmip.host() + ":" + kmip.port(),
                        Stream.of(kmip.certPath(), kmip.keyPath(), kmip.caPath()));
            }
        };
    }

    private static List<String> withFiles(String service, Stream<String> files) {
        return Stream.concat(
                        Stream.of("pg_tde        " + service + ". Keep copies of these files for a new host:"),
                        files.filter(file -> file != null && !file.isEmpty()).map(file -> "                " + file))
                .toList();
    }
}
