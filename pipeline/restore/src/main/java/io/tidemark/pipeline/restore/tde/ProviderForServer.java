package io.tidemark.pipeline.restore.tde;

import io.tidemark.crypto.tde.keys.KeyRing;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.crypto.tde.keys.ProviderFile.FileOptions;
import io.tidemark.crypto.tde.keys.ProviderFile.KmipOptions;
import io.tidemark.crypto.tde.keys.ProviderFile.Options;
import io.tidemark.crypto.tde.keys.ProviderFile.VaultOptions;
import io.tidemark.pipeline.base.config.KeyProviderSettings;
import io.tidemark.pipeline.base.config.KeyProviderSettings.FromFile;
import io.tidemark.pipeline.base.config.KeyProviderSettings.InKmip;
import io.tidemark.pipeline.base.config.KeyProviderSettings.InVault;
import io.tidemark.pipeline.base.failure.UsageError;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/**
 * Translates one of Tidemark's key providers into the options of pg_tde. If pg_tde cannot use the provider, the error says why,
 * before a server fails to start.
 */
final class ProviderForServer {
    /** pg_tde cuts longer names of keys at a KMIP server. */
    private static final int KMIP_NAME_BYTES = 250;

    /** The key files of pg_tde have no room for longer names. */
    private static final int NAME_BYTES = 255;

    private ProviderForServer() {}

    /**
     * Returns the options. Blocks, because it must read the file to tell a key ring from a file with one key.
     *
     * @param toCreate the providers whose key rings may still be missing or empty
     */
    static Options options(KeyProviderSettings ours, String key, Set<String> toCreate) {
        if (key.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES && !(ours instanceof InKmip)) {
            throw refused(ours, "the key's name is longer than " + NAME_BYTES + " bytes", "choose a shorter name");
        }
        return switch (ours.kind()) {
            case FILE -> ring((FromFile) ours, toCreate);
            case VAULT -> vault((InVault) ours);
            case KMIP -> kmip((InKmip) ours, key);
        };
    }

    /** Fails if pg_tde could not find a key of this name at one of its own providers. */
    static void requireName(ProviderFile.Provider provider, String key) {
        int most = provider.options() instanceof KmipOptions ? KMIP_NAME_BYTES : NAME_BYTES;
        if (key.getBytes(StandardCharsets.UTF_8).length > most) {
            throw new UsageError(
                    "--principal-key: the key's name is longer than " + most + " bytes", "choose a shorter name");
        }
    }

    private static boolean isEmpty(FromFile file) {
        return Files.notExists(file.file()) || length(file) == 0;
    }

    private static Options ring(FromFile file, Set<String> toCreate) {
        if (toCreate.contains(file.name()) && isEmpty(file)) {
            return new FileOptions(file.file().toString());
        }
        if (isEmpty(file)) {
            throw refused(
                    file,
                    file.file() + " is not a key ring: it is missing or empty",
                    "--create-principal-key creates the key ring and the key");
        }
        long length = length(file);
        if (!KeyRing.canHave(length)) {
            throw refused(file, file.file() + " is not a key ring", "pg_tde reads key rings, not files of one key");
        }
        return new FileOptions(file.file().toString());
    }

    private static long length(FromFile file) {
        try {
            return Files.size(file.file());
        } catch (IOException e) {
            throw new UsageError("key provider \"" + file.name() + "\": cannot read " + file.file() + ": " + e, e);
        }
    }

    private static Options vault(InVault vault) {
        Path trust = vault.trust();
        return new VaultOptions(
                vault.address().toString(),
                vault.mount(),
                vault.tokenFile().toString(),
                trust == null ? null : trust.toString(),
                vault.namespace());
    }

    private static Options kmip(InKmip kmip, String key) {
        if (kmip.hosts().size() > 1) {
            throw refused(
                    kmip,
                    "it has " + kmip.hosts().size() + " hosts",
                    "pg_tde supports only one host: name a provider in keys.provider that has one");
        }
        if (kmip.password() != null) {
            throw refused(kmip, "its private key is encrypted", "pg_tde reads private keys without a password");
        }
        if (key.getBytes(StandardCharsets.UTF_8).length > KMIP_NAME_BYTES) {
            throw refused(
                    kmip,
                    "the key's name is longer than " + KMIP_NAME_BYTES + " bytes",
                    "pg_tde truncates the name there, and then finds no key");
        }
        Path privateKey = kmip.key();
        return new KmipOptions(
                kmip.hosts().get(0).name(),
                kmip.hosts().get(0).port(),
                kmip.certificate().toString(),
                (privateKey == null ? kmip.certificate() : privateKey).toString(),
                kmip.trust().toString());
    }

    private static UsageError refused(KeyProviderSettings provider, String why, String hint) {
        return new UsageError("key provider \"" + provider.name() + "\" cannot be one of pg_tde's: " + why, hint);
    }
}
