package io.tidemark.pipeline.cli.kmip;

import io.tidemark.pipeline.base.config.KeyProviderSettings;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.keys.kmip.KmipServerSettings;
import io.tidemark.pipeline.keys.kmip.KmipService;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that selects a key service. */
final class KmipServerOption {
    @Option(
            names = "--provider",
            paramLabel = "NAME",
            description =
                    "The key service: NAME in keys.provider.NAME.kmip of the configuration, or a provider of pg_tde. Not needed if there is "
                            + "only one.")
    @Nullable
    String provider;

    KmipService service(CommandContext context) {
        List<KeyProviderSettings> all =
                List.copyOf(context.configuration().keys().providers().values());
        List<KmipServerSettings> those = all.stream()
                .filter(KmipServerSettings.class::isInstance)
                .map(KmipServerSettings.class::cast)
                .filter(settings -> provider == null || settings.name().equals(provider))
                .toList();
        if (those.isEmpty() && !context.configuration().clusters().isEmpty()) {
            those = context.site().tdeKeyServers(context.cluster()).stream()
                    .filter(settings -> provider == null || settings.name().equals(provider))
                    .toList();
        }
        return switch (those.size()) {
            case 0 -> throw none(all);
            case 1 -> context.site().kmip(those.get(0));
            default ->
                throw new UsageError(
                        "several key services are configured: "
                                + String.join(
                                        ", ",
                                        those.stream()
                                                .map(KmipServerSettings::name)
                                                .toList()),
                        "choose one: --provider NAME. If their names are the same, describe one under keys.provider.NAME.kmip");
        };
    }

    private UsageError none(List<KeyProviderSettings> all) {
        if (provider == null) {
            return new UsageError(
                    "no key service is configured",
                    "set its hosts and certificates under keys.provider.NAME.kmip, or with --set");
        }
        boolean other = all.stream().anyMatch(settings -> settings.name().equals(provider));
        return new UsageError(
                other
                        ? "the provider \"" + provider + "\" is not a KMIP server"
                        : "there is no provider \"" + provider + "\"",
                "tidemark config show");
    }
}
