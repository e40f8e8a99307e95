package io.tidemark.pipeline.restore.tde;

import static io.tidemark.pipeline.keys.server.ServerSettings.notForPgTde;

import io.tidemark.crypto.tde.keys.KeyRing;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.crypto.tde.keys.ProviderFile.FileOptions;
import io.tidemark.crypto.tde.keys.ProviderFile.KmipOptions;
import io.tidemark.crypto.tde.keys.ProviderFile.Options;
import io.tidemark.pipeline.base.config.KeyProviderSettings;
import io.tidemark.pipeline.base.config.KeyProviderSettings.FromFile;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.kmip.KmipServerSettings;
import io.tidemark.pipeline.keys.server.ServerSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Set;

/**
 * Translates one of Tidemark's key providers into the options of pg_tde. If pg_tde cannot use the provider, the error says why,
 * before a server fails to start.
 */
final class ProviderForServer {
    /** The key files of pg_tde have no room for longer names. */
    private static final int NAME_BYTES = 255;

    private ProviderForServer() {}

    /**
     * Returns the options. Blocks, because it must read the file to tell a key ring from a file with one key.
     *
     * @param toCreate the providers whose key rings may still be missing or empty
     */
    static Options options(KeyProviderSettings ours, String key, Set<String> toCreate) {
        Options options = ours instanceof FromFile file ? ring(file, toCreate) : ((ServerSettings) ours).forPgTde(key);
        if (key.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES) {
            throw notForPgTde(ours, "the key's name is longer than " + NAME_BYTES + " bytes", "choose a shorter name");
        }
        return options;
    }

    /** Fails if pg_tde could not find a key of this name at one of its own providers. */
    static void requireName(ProviderFile.Provider provider, String key) {
        int most = provider.options() instanceof KmipOptions ? KmipServerSettings.PG_TDE_NAME_BYTES : NAME_BYTES;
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
            throw notForPgTde(
                    file,
                    file.file() + " is not a key ring: it is missing or empty",
                    "--create-principal-key creates the key ring and the key");
        }
        long length = length(file);
        if (!KeyRing.canHave(length)) {
            throw notForPgTde(file, file.file() + " is not a key ring", "pg_tde reads key rings, not files of one key");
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
}
