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
    private static final Pattern OF_A_SERVICE = Pattern.compile("keys\\.provider\\.[^.]+\\.(kmip|vault)\\..*");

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
        if (options instanceof ProviderFile.KmipOptions kmip) {
            return withFiles(
                    "KMIP server " + kmip.host() + ":" + kmip.port(),
                    Stream.of(kmip.certPath(), kmip.keyPath(), kmip.caPath()));
        }
        if (options instanceof ProviderFile.VaultOptions vault) {
            return withFiles(
                    "Vault " + vault.url().replaceFirst("//[^/]*@", "//") + ", mount " + vault.mountPath(),
                    Stream.of(vault.tokenPath(), vault.caPath()));
        }
        return withFiles("key ring", Stream.of(((ProviderFile.FileOptions) options).path()));
    }

    private static List<String> withFiles(String service, Stream<String> files) {
        return Stream.concat(
                        Stream.of("pg_tde        " + service + ". Keep copies of these files for a new host:"),
                        files.filter(file -> file != null && !file.isEmpty()).map(file -> "                " + file))
                .toList();
    }
}
