package io.tidemark.pipeline.keys.server;

import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.pipeline.base.config.KeyProviderSettings;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.provider.KeySource;

/** One configured key server. Each kind implements this with a record of its settings. */
public interface ServerSettings extends KeyProviderSettings {
    /** Returns the provider, with everything that it can do. Makes no connection yet. */
    KeySource open(ServerResources resources);

    /** Returns what {@code check} and the daemon's metrics ask about certificates and tokens. The daemon calls this every minute, so it must leave nothing behind. */
    ExaminedServer examined(ServerResources resources);

    /**
     * Returns the options with which pg_tde finds the key of this name at the same server.
     *
     * @throws UsageError from {@link #notForPgTde} if pg_tde could not use the server or the name
     */
    ProviderFile.Options forPgTde(String key);

    static UsageError notForPgTde(KeyProviderSettings provider, String why, String hint) {
        return new UsageError("key provider \"" + provider.name() + "\" cannot be one of pg_tde's: " + why, hint);
    }
}
