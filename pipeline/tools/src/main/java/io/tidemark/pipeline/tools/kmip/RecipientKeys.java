package io.tidemark.pipeline.tools.kmip;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.kmip.KmipException;
import io.tidemark.kmip.message.attribute.Attribute;
import io.tidemark.pipeline.base.config.KeySettings;
import io.tidemark.pipeline.base.config.RecipientSettings.OfProvider;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.keys.kmip.KeyLookup;
import io.tidemark.pipeline.keys.kmip.KeyLookup.Entry;
import io.tidemark.pipeline.keys.kmip.KmipKeyProvider;
import io.tidemark.pipeline.keys.kmip.KmipServerSettings;
import io.tidemark.pipeline.keys.kmip.KmipService;
import java.util.Locale;
import java.util.function.Function;

/**
 * Protects the keys that open the repositories of a configuration. A key can be one of them even if its server does not tell its names, or
 * if the configuration names the same server twice.
 *
 * @param key the key at this service that the command would revoke or destroy
 */
public record RecipientKeys(KmipService service, Entry key, String command) {
    /**
     * Fails with {@link RefusedForSafety} if the key is one of them, or if that cannot be found out.
     *
     * @param services gives the service of each provider
     */
    public void requireNone(KeySettings settings, Function<KmipServerSettings, KmipService> services) {
        for (var recipient : settings.recipients()) {
            if (recipient instanceof OfProvider of
                    && of.key() != null
                    && settings.providers().get(of.provider()) instanceof KmipServerSettings provider
                    && (key.names().isEmpty() || key.names().contains(Attribute.pgTdeNameAsRead(of.key())))) {
                requireOther(of.key(), provider, services);
            }
        }
    }

    /**
     * Fails with {@link RefusedForSafety} if the key was left over when several hosts created it at the same time. Another host may have
     * encrypted a keyset with it, and no configuration tells that.
     */
    public void requireNotLeftOver() {
        if (key.names().isEmpty()
                ? isNamed(service, KmipKeyProvider.LEFT_OVER + key.id())
                : key.names().stream().anyMatch(name -> name.startsWith(KmipKeyProvider.LEFT_OVER))) {
            throw new RefusedForSafety(
                    command + " of " + key.id()
                            + ": it was left over when several hosts made a key at once, and a keyset may need it",
                    "add --unused if `tidemark keys status` shows its identifier in no repository");
        }
    }

    private void requireOther(
            String name, KmipServerSettings provider, Function<KmipServerSettings, KmipService> services) {
        String what = command + " of " + key.id() + ": ";
        String described = "the key " + KmipException.quoted(name) + " of provider " + provider.name();
        boolean same;
        try {
            // The provider may be the same server under another address. Then the key has the same identifier there.
            same = !key.names().isEmpty() && isSameServer(provider) || isNamed(services.apply(provider), name);
        } catch (KeysFailed failure) {
            throw new RefusedForSafety(
                    what + "whether it is " + described
                            + ", which decrypts repositories of this configuration, cannot be determined: "
                            + failure.getMessage(),
                    "try again when that provider answers, or remove the key from keys.recipients",
                    failure);
        }
        if (same) {
            throw new RefusedForSafety(
                    what + described + " decrypts repositories of this configuration",
                    "remove it from keys.recipients and run `tidemark keys rotate`; older generations of the keyset still need it");
        }
    }

    /** Returns whether pg_tde would find the key by this name. */
    public boolean hasName(String name) {
        return key.names().isEmpty() ? isNamed(service, name) : key.names().contains(Attribute.pgTdeNameAsRead(name));
    }

    private boolean isNamed(KmipService at, String name) {
        return await(new KeyLookup(at).all(name)).contains(key.id());
    }

    private boolean isSameServer(KmipServerSettings provider) {
        return provider.hosts().stream()
                .anyMatch(one -> service.hosts().stream()
                        .anyMatch(other -> one.port() == other.port()
                                && one.name()
                                        .toLowerCase(Locale.ROOT)
                                        .equals(other.name().toLowerCase(Locale.ROOT))));
    }
}
