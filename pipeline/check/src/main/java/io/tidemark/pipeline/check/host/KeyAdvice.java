package io.tidemark.pipeline.check.host;

import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.pipeline.base.config.Advice;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gives the advice of pg_tde's guides that follows from a server's key files. Blocks. */
record KeyAdvice(String probe, Path dataDirectory, TdeFiles files) {
    /** The options of providers that name a key ring, a private key or a token. */
    private static final List<String> SECRETS = List.of("path", "keyPath", "tokenPath");

    /** @param maxKeyAge null for no limit */
    List<Finding> findings(@Nullable Duration maxKeyAge, Instant now) {
        List<Finding> findings = new ArrayList<>();
        secretsInside().ifPresent(findings::add);
        if (maxKeyAge != null) {
            findings.addAll(oldKeys(maxKeyAge, now));
        }
        if (!files.dropped().isEmpty()) {
            findings.add(Finding.advice(
                    Advice.DROPPED_DATABASE,
                    probe,
                    "dropped databases have left files whose keys no server needs: "
                            + String.join(", ", files.leftOver()),
                    "move them out of " + TdeFiles.DIRECTORY
                            + "/ before you upgrade pg_tde: if it converts its key files,"
                            + " it asks for their principal keys too"));
        }
        return findings;
    }

    /** A provider counts even if no key file names it now, because its old keys open older copies. */
    private Optional<Finding> secretsInside() {
        TdeFiles used = files.inUse();
        Set<String> inside = new TreeSet<>();
        used.providerOwners().stream()
                .flatMap(owner -> used.providers(owner).stream())
                .flatMap(file -> file.providers().stream())
                .forEach(provider -> SECRETS.stream()
                        .flatMap(option ->
                                Stream.ofNullable(provider.options().fields().get(option)))
                        .filter(this::isInside)
                        .forEach(path -> inside.add(path + " of provider \"" + provider.name() + "\"")));
        return inside.isEmpty()
                ? Optional.empty()
                : Optional.of(Finding.advice(
                        Advice.KEYS_IN_DATA_DIRECTORY,
                        probe,
                        "a key ring or a credential is inside the data directory, so each copy of the directory can be decrypted: "
                                + String.join(", ", inside),
                        "copy it to another disk, tell pg_tde with pg_tde_change_global_key_provider_… or"
                                + " pg_tde_change_database_key_provider_…, then delete it here"));
    }

    private boolean isInside(String path) {
        try {
            return !path.isEmpty() && dataDirectory.resolve(path).toRealPath().startsWith(dataDirectory.toRealPath());
        } catch (IOException | InvalidPathException notHere) {
            return false;
        }
    }

    /** A header has the time at which its file got the key, so the oldest header of a key counts. */
    private List<Finding> oldKeys(Duration most, Instant now) {
        Map<String, Instant> since = new TreeMap<>();
        for (PrincipalKeyHeader header : files.inUse().headers().values()) {
            String provider = files.provider(header.info())
                    .map(ProviderFile.Provider::name)
                    .orElse(Integer.toString(header.info().provider()));
            since.merge(
                    "\"" + header.info().name() + "\" of " + provider,
                    header.info().created(),
                    (one, other) -> one.isBefore(other) ? one : other);
        }
        List<Finding> findings = new ArrayList<>();
        since.forEach((key, from) -> {
            Duration age = Duration.between(from, now);
            if (age.compareTo(most) > 0) {
                findings.add(
                        Finding.advice(
                                Advice.OLD_PRINCIPAL_KEY,
                                probe,
                                "principal key " + key + " has been in use for " + Plural.of(age.toDays(), "day")
                                        + ", and check.max-key-age is " + Plural.of(most.toDays(), "day"),
                                "rotate it with pg_tde's functions, and keep the old key: `tidemark keys audit` says what still needs it"));
            }
        });
        return findings;
    }
}
