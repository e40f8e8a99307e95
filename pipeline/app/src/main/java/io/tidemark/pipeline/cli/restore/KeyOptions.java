package io.tidemark.pipeline.cli.restore;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.restore.request.KeyChoice;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code restore} for clusters that pg_tde encrypts. */
final class KeyOptions {
    @Option(
            names = "--principal-key",
            paramLabel = "[DB=]PROVIDER:NAME",
            description =
                    "Re-encrypt pg_tde's internal keys with this principal key, from a provider in keys.provider. With DB=, only those of"
                            + " that database; may be repeated. The data is not rewritten.")
    @Nullable
    List<String> principalKeys;

    @Option(
            names = "--new-internal-keys",
            description = "Encrypt every encrypted relation with a new internal key of pg_tde.")
    boolean newInternalKeys;

    @Option(
            names = "--cipher",
            paramLabel = "aes-128|aes-256",
            description =
                    "With --new-internal-keys: the cipher of all new keys. Otherwise each relation keeps its own.")
    @Nullable
    String cipher;

    @Option(
            names = "--plain-wal",
            description = "Restore without the server's principal key. Replayed WAL is then unencrypted on the disk.")
    boolean plainWal;

    @Option(
            names = "--change-providers",
            description = "Give the server the providers of tde.providers where pg_tde's own do not work on this host.")
    boolean changeProviders;

    @Option(
            names = "--allow-missing-keys",
            description = "Restore although a principal key that the server will ask for is missing or wrong.")
    boolean allowMissingKeys;

    KeyChoice choice() {
        if (cipher != null && !newInternalKeys) {
            throw new UsageError(
                    "--cipher has no effect without --new-internal-keys: a relation's key decides its cipher",
                    "add --new-internal-keys");
        }
        KeyChoice.NewKeys internalKeys = cipher == null ? new KeyChoice.NewKeys(null) : KeyChoice.NewKeys.parse(cipher);
        KeyChoice choice = new KeyChoice(
                null,
                plainWal ? KeyChoice.Wal.PLAIN : KeyChoice.Wal.AS_ON_ORIGIN,
                newInternalKeys ? internalKeys : null);
        for (String key : Objects.requireNonNullElse(principalKeys, List.<String>of())) {
            choice = choice.withParsed(key);
        }
        choice = changeProviders ? choice.with(KeyChoice.Origins.AT_STAND_INS) : choice;
        return allowMissingKeys ? choice.with(KeyChoice.Origins.MAY_BE_MISSING) : choice;
    }
}
