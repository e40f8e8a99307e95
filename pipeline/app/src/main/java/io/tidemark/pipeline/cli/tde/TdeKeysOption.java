package io.tidemark.pipeline.cli.tde;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.keys.TdeProviders.StandIns;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.tools.tde.KeyDirectory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that name other places for principal keys than pg_tde's own provider files do. */
final class TdeKeysOption {
    @Option(
            names = "--keyring",
            paramLabel = "FILE|NAME=FILE",
            description = "A key ring or key file to use instead of every provider of type file; with a provider's "
                    + "name, instead of this provider, whatever its type is. May be repeated.")
    List<String> keyrings = new ArrayList<>();

    @Option(
            names = "--key-provider",
            paramLabel = "NAME=OURS",
            description =
                    "A provider of pg_tde, and the provider of the configuration to use instead. May be repeated.")
    List<String> providers = new ArrayList<>();

    /** @param pgTde the {@code pg_tde} directory. Relative paths of its providers begin at its parent */
    KeyDirectory directory(CommandContext context, Path pgTde) {
        return new KeyDirectory(
                pgTde, principals(context, pgTde.toAbsolutePath().getParent()), context.files());
    }

    PrincipalKeys principals(CommandContext context, @Nullable Path dataDirectory) {
        prepare(context);
        return context.site().principalKeys(standIns(context.workingDirectory()), dataDirectory);
    }

    /** Call this before the configuration is read. Only {@code --key-provider} cannot do without it. */
    void prepare(CommandContext context) {
        if (providers.isEmpty()) {
            context.doWithoutUnreadableDefault();
        }
    }

    private StandIns standIns(Path workingDirectory) {
        Path all = null;
        Map<String, Path> named = new HashMap<>();
        for (String keyring : keyrings) {
            int equals = keyring.indexOf('=');
            // An equals sign after a slash belongs to the file's path: names of providers contain no slash.
            boolean hasName = equals > 0 && keyring.lastIndexOf('/', equals) < 0;
            Path file = workingDirectory.resolve(hasName ? keyring.substring(equals + 1) : keyring);
            Path before = hasName ? named.put(keyring.substring(0, equals), file) : all;
            if (before != null) {
                throw new UsageError("--keyring: " + before + " and " + file + " for the same providers");
            }
            all = hasName ? all : file;
        }
        Map<String, String> ours = new HashMap<>();
        for (String provider : providers) {
            int equals = provider.indexOf('=');
            if (equals < 1 || equals == provider.length() - 1) {
                throw new UsageError(
                        "--key-provider: expected NAME=OURS, first the provider's name in pg_tde, then that in the configuration");
            }
            ours.put(provider.substring(0, equals), provider.substring(equals + 1));
        }
        return new StandIns(all, named, ours);
    }
}
