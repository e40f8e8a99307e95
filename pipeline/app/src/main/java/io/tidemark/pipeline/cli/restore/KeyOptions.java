package io.tidemark.pipeline.cli.restore;

import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.restore.request.KeyChoice;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code restore} for clusters that pg_tde encrypts. */
final class KeyOptions {
    @Option(
            names = "--principal-key",
            paramLabel = "PROVIDER:NAME",
            description =
                    "Re-encrypt pg_tde's internal keys with this principal key, from a provider in keys.provider. The data is not rewritten.")
    @Nullable
    String principalKey;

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

    KeyChoice choice() {
        if (cipher != null && !newInternalKeys) {
            throw new UsageError(
                    "--cipher has no effect without --new-internal-keys: a relation's key decides its cipher",
                    "add --new-internal-keys");
        }
        KeyChoice.NewKeys internalKeys = cipher == null ? new KeyChoice.NewKeys(null) : KeyChoice.NewKeys.parse(cipher);
        return new KeyChoice(
                principalKey == null ? null : KeyChoice.Named.parse(principalKey),
                plainWal ? KeyChoice.Wal.PLAIN : KeyChoice.Wal.AS_ON_ORIGIN,
                newInternalKeys ? internalKeys : null);
    }
}
