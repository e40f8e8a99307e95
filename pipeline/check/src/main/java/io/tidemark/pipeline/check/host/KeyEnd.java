package io.tidemark.pipeline.check.host;

import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.keys.ConfiguredKeys;
import io.tidemark.pipeline.keys.provider.KeyProvider;
import io.tidemark.pipeline.keys.provider.KeyProvider.End.How;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The date at which a key server takes away a key that the cluster needs.
 *
 * @param provider in {@code keys.provider} for a repository key, and pg_tde's own for a principal key
 */
public record KeyEnd(Use use, String provider, String key, Instant ends, How how) {
    private static final Duration SOON = Duration.ofDays(30);

    public enum Use {
        REPOSITORY_KEY,
        PRINCIPAL_KEY
    }

    /** Returns the dates of the repository keys. A key that cannot be asked for is left out: fetching it reports why. Blocks. */
    public static List<KeyEnd> ofRepository(ConfiguredKeys keys) {
        Set<String> away = new HashSet<>();
        return keys.wanted().stream()
                .flatMap(wanted ->
                        of(Use.REPOSITORY_KEY, wanted.provider().name(), wanted::provider, wanted.key(), away))
                .toList();
    }

    /** Does the same for the principal keys that a server's key files name now. */
    public static List<KeyEnd> ofPgTde(TdeFiles files, PrincipalKeys principals) {
        Set<String> away = new HashSet<>();
        return files.inUse().headers().values().stream()
                .map(PrincipalKeyHeader::info)
                .flatMap(info -> files.provider(info).map(provider -> Map.entry(provider, info.name())).stream())
                .distinct()
                .flatMap(key -> of(
                        Use.PRINCIPAL_KEY,
                        key.getKey().name(),
                        () -> principals.client(key.getKey()),
                        KeyReference.named(key.getValue()),
                        away))
                .toList();
    }

    /** @param away the providers that have not answered. Each is waited for only once */
    private static Stream<KeyEnd> of(
            Use use, String name, Supplier<KeyProvider> client, KeyReference key, Set<String> away) {
        if (away.contains(name)) {
            return Stream.empty();
        }
        try {
            return awaitOptional(client.get().uncached().endOf(key))
                    .map(end -> new KeyEnd(use, name, String.valueOf(key.key()), end.date(), end.how()))
                    .stream();
        } catch (TidemarkException failure) {
            if (failure.isTransient()) {
                away.add(name);
            }
            return Stream.empty();
        }
    }

    /** Returns whether the date is within the next 30 days. */
    public boolean isNear(Instant now) {
        return ends.isAfter(now) && ends.isBefore(now.plus(SOON));
    }

    public String described() {
        return (use == Use.REPOSITORY_KEY ? "repository key \"" : "principal key \"") + key + "\" of provider \""
                + provider + "\"";
    }

    public String warning() {
        return switch (how) {
                    case DELETED -> "Vault will delete ";
                    case DEACTIVATED -> "its server will deactivate ";
                }
                + described() + " at "
                + HostTime.seconds(ends)
                + (use == Use.REPOSITORY_KEY
                        ? ", which can stop archiving"
                        : ", which can keep PostgreSQL from starting");
    }

    public String hint() {
        return switch (how) {
                    case DELETED ->
                        "set delete-version-after=0 for the key and its mount, and write the same key again as a new version";
                    case DEACTIVATED -> "ask the key server's operator to move its Deactivation Date";
                }
                + (use == Use.REPOSITORY_KEY
                        ? "; or name another key in keys.recipients. Then run `tidemark keys rotate`"
                        : "; or rotate the principal key with pg_tde's functions");
    }
}
