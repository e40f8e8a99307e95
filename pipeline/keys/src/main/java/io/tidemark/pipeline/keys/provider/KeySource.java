package io.tidemark.pipeline.keys.provider;

import io.tidemark.crypto.keyset.RecipientKind;
import io.tidemark.pipeline.base.config.KeyProviderSettings;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;

/**
 * One configured provider, with everything that it can do.
 *
 * @param kind the kind of recipient that its keys make
 * @param wrapper encrypts with keys that may not leave the server; null if the provider cannot do that
 * @param creator creates keys; null if the provider cannot do that
 * @param store takes principal keys of pg_tde
 */
public record KeySource(
        RecipientKind kind,
        KeyProvider provider,
        @Nullable KeyWrapper wrapper,
        @Nullable KeyCreator creator,
        PrincipalKeyStore store) {

    public static KeySource file(KeyProviderSettings.FromFile settings, Scheduler files) {
        KeyProvider provider = new FileKeyProvider(settings.name(), settings.file(), files);
        return new KeySource(RecipientKind.FILE, provider, null, null, new KeyRingFile(settings.file()));
    }

    /** Returns the same source, but with another provider that fetches its keys. */
    public KeySource with(KeyProvider other) {
        return new KeySource(kind, other, wrapper, creator, store);
    }
}
