package io.tidemark.pipeline.cli.restore;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import java.util.List;
import picocli.CommandLine.Option;

/** The option with which {@code restore} creates the principal keys that it is given. */
final class KeyCreationOption {
    @Option(
            names = "--create-principal-key",
            description =
                    "Create the key of --principal-key unless it exists: in a key ring, at a KMIP server or in Vault.")
    boolean create;

    /** Returns the keys to create; none without the option. */
    List<KeyChoice.Named> keysOf(RestoreRequest request) {
        if (!create) {
            return List.of();
        }
        List<KeyChoice.Named> named = request.destination().keys().named();
        if (named.isEmpty()) {
            throw new UsageError(
                    "--create-principal-key needs the name of the key",
                    "add --principal-key PROVIDER:NAME; for a new key ring, also --set keys.provider.PROVIDER.file=/PATH/keyring");
        }
        return named;
    }
}
