package io.tidemark.pipeline.extras.kmip;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.kmip.KmipException;
import io.tidemark.kmip.message.attribute.Attribute;
import io.tidemark.pipeline.config.KeyProviderSettings.InKmip;
import io.tidemark.pipeline.config.KeySettings;
import io.tidemark.pipeline.config.RecipientSettings.OfProvider;
import io.tidemark.pipeline.failure.KeysFailed;
import io.tidemark.pipeline.failure.RefusedForSafety;
import io.tidemark.pipeline.keys.kmip.KeyLookup;
import io.tidemark.pipeline.keys.kmip.KeyLookup.Entry;
import io.tidemark.pipeline.keys.kmip.KmipKeyProvider;
import io.tidemark.pipeline.keys.kmip.KmipService;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Protects the keys that open the repositories of a configuration. A key can be one of them even if its server does not tell
 * its names, or if the configuration names the same server twice.
 */
final class RecipientKeys {
    private final KeySettings settings;
    private final Function<InKmip, KmipService> services;

    /** @param services gives the service of each provider */
    RecipientKeys(KeySettings settings, Function<InKmip, KmipService> services) {
        this.settings = settings;
        this.services = services;
    }

    /** Fails with {@link RefusedForSafety} if the key is one of them, or if that cannot be found out. */
    Mono<Void> requireNone(KmipService service, Entry key, String command) {
        return Flux.fromIterable(settings.recipients())
                .ofType(OfProvider.class)
                .transform(inTurn(recipient -> require(recipient, service, key, command)))
                .then();
    }

    /**
     * Fails with {@link RefusedForSafety} if the key was left over when several hosts created it at the same time. Another host
     * may have encrypted a keyset with it.
     */
    static Mono<Void> requireNotLeftOver(KmipService service, Entry key, String command) {
        Mono<Boolean> leftOver = key.names().isEmpty()
                ? new KeyLookup(service)
                        .all(KmipKeyProvider.LEFT_OVER + key.id())
                        .map(ids -> ids.contains(key.id()))
                : Mono.just(key.names().stream().anyMatch(name -> name.startsWith(KmipKeyProvider.LEFT_OVER)));
        return leftOver.flatMap(left -> left
                ? Mono.error(new RefusedForSafety(
                        command + " of " + key.id()
                                + ": it was left over when several hosts made a key at once, and a keyset may need it",
                        "say --unused if `tidemark keys status` shows its identifier in no repository"))
                : Mono.empty());
    }

    private Mono<Void> require(OfProvider recipient, KmipService service, Entry key, String command) {
        String name = recipient.key();
        if (name == null
                || !(settings.providers().get(recipient.provider()) instanceof InKmip provider)
                || !mayBeNamed(key, name)) {
            return Mono.empty();
        }
        String what = command + " of " + key.id() + ": ";
        if (!key.names().isEmpty() && isSameServer(provider, service)) {
            return Mono.error(() -> refused(what, name, provider));
        }
        // The provider may be the same server under another address. Then the key has the same identifier there.
        return new KeyLookup(services.apply(provider))
                .all(name)
                .onErrorMap(KeysFailed.class, failure -> untold(what, name, provider, failure))
                .flatMap(ids -> ids.contains(key.id()) ? Mono.error(refused(what, name, provider)) : Mono.empty());
    }

    private static boolean mayBeNamed(Entry key, String name) {
        return key.names().isEmpty() || key.names().contains(Attribute.pgTdeNameAsRead(name));
    }

    private static boolean isSameServer(InKmip provider, KmipService service) {
        return provider.hosts().stream()
                .anyMatch(one -> service.hosts().stream()
                        .anyMatch(other -> one.port() == other.port()
                                && one.name()
                                        .toLowerCase(Locale.ROOT)
                                        .equals(other.name().toLowerCase(Locale.ROOT))));
    }

    private static String described(String name, InKmip provider) {
        return "the key " + KmipException.quoted(name) + " of provider " + provider.name();
    }

    private static RefusedForSafety refused(String what, String name, InKmip provider) {
        return new RefusedForSafety(
                what + described(name, provider) + " opens repositories of this configuration",
                "remove it from keys.recipients and run `tidemark keys rotate`; older generations of the keyset "
                        + "still need it");
    }

    private static RefusedForSafety untold(String what, String name, InKmip provider, @Nullable Throwable cause) {
        return new RefusedForSafety(
                what + "whether it is " + described(name, provider)
                        + ", which opens repositories of this configuration, cannot be told: "
                        + (cause == null ? "" : cause.getMessage()),
                "try again when that provider answers, or take the key out of keys.recipients",
                cause);
    }
}
