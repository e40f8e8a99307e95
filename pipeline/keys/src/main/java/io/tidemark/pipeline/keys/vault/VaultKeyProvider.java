package io.tidemark.pipeline.keys.vault;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.netty.bootstrap.Bootstrap;
import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.keyset.CheckValue;
import io.tidemark.pipeline.base.config.ProxySettings;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.KeyCreator;
import io.tidemark.pipeline.keys.provider.KeyProvider;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.keys.provider.KeyState;
import io.tidemark.pipeline.keys.provider.PrincipalKeyStore;
import io.tidemark.pipeline.keys.provider.TimeLimit;
import io.tidemark.pipeline.keys.server.ExaminedServer;
import io.tidemark.pipeline.keys.server.ServerResources;
import io.tidemark.sinks.proxy.HttpProxy;
import java.security.SecureRandom;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Keys in a KV store of Vault or OpenBao. Each is in base64 in the field {@code key} under its name, as pg_tde stores it. Keys
 * are created only in stores of version 2, but can be read from version 1 too. The unique identifier of a key is the number of
 * its version, so an older key can be found after its name was written again.
 *
 * <p>Token and trusted certificates are read for each request. If the token is refused and its file has a new one, the request
 * is sent again.
 */
public final class VaultKeyProvider implements KeyProvider, KeyCreator, PrincipalKeyStore, ExaminedServer {
    private static final int KEY_BYTES = 32;

    private final String name;
    private final VaultPlace place;
    private final VaultRefusals refusals;
    private final VaultSession session;
    private final VaultKeyCreation making;
    private final SecureRandom random;

    /**
     * @param connecting gives a Netty bootstrap with event loops and without a name resolver
     * @param proxy called for each request, and may block; returns null for none
     * @param files reads files, resolves names and checks certificates
     * @param timers measure the time limit. Their work does not block
     */
    public VaultKeyProvider(
            String name,
            VaultPlace place,
            Supplier<Bootstrap> connecting,
            Supplier<@Nullable HttpProxy> proxy,
            Scheduler files,
            Scheduler timers,
            SecureRandom random) {
        this.name = name;
        this.place = place;
        this.refusals = new VaultRefusals(name, place);
        this.session = new VaultSession(
                place,
                node -> new VaultTransport(
                        node, new VaultExchange(connecting, node, files::schedule), proxy, files, timers),
                refusals,
                files,
                new TimeLimit(place.deadline(), timers));
        this.making = new VaultKeyCreation(place, session, refusals);
        this.random = random;
    }

    static VaultKeyProvider of(VaultSettings settings, ServerResources resources) {
        ProxySettings through = resources.proxy().get();
        return new VaultKeyProvider(
                settings.name(),
                VaultPlace.of(settings),
                () -> resources.loops().get().connecting(),
                () -> through == null ? null : through.read(resources.environment()),
                resources.files(),
                resources.timers().get(),
                resources.random());
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Mono<FetchedKey> fetch(KeyReference reference) {
        return found(reference)
                .onErrorResume(VaultKeyProvider::isNotSeen, missing -> underUnescapedName(reference, missing))
                .onErrorMap(KeysFailed.class, refusals::of);
    }

    /** The date comes from {@code delete_version_after}, which only a store of version 2 has. */
    @Override
    public Mono<End> endOf(KeyReference reference) {
        return Mono.fromCallable(() -> KeyPath.of(place.mount(), reference))
                .flatMap(path -> session.ask(token -> VaultRequest.get(place, path, token), (answer, read, told) -> {
                    if (answer.status() != 200) {
                        throw refusals.of(answer, read, reference, told);
                    }
                    return read.deletion().map(date -> new End(date, End.How.DELETED));
                }))
                .flatMap(Mono::justOrEmpty)
                .onErrorMap(KeysFailed.class, refusals::of);
    }

    /** A key under that other name counts only if it proves to be the wanted one. */
    private Mono<FetchedKey> underUnescapedName(KeyReference reference, Throwable missing) {
        return Mono.justOrEmpty(reference.proof() == null ? null : reference.key())
                .flatMap(key -> Mono.justOrEmpty(KeyPath.unescapedName(key)))
                .flatMap(other -> fetchOnce(KeyReference.named(other)))
                .filter(key -> reference.isProvenBy(key.bytes()))
                .doOnDiscard(FetchedKey.class, FetchedKey::close)
                .onErrorComplete(why -> why instanceof KeysFailed keys && !keys.isTransient())
                .switchIfEmpty(Mono.error(missing));
    }

    private Mono<FetchedKey> found(KeyReference reference) {
        Mono<FetchedKey> asked = fetchOnce(reference);
        if (reference.uniqueIdentifier() == null || reference.check() == null) {
            return asked;
        }
        // The store may have removed the old version, but the same key may have been written again.
        KeyReference latest = KeyReference.named(reference.key()).withCheck(reference.check());
        return asked.onErrorResume(
                VaultKeyProvider::isGone,
                gone -> fetchOnce(latest)
                        .onErrorMap(KeysFailed.class, failure -> failure.isTransient() ? failure : gone));
    }

    @Override
    public Outcome create(String key) {
        try (SecretBytes bytes = SecretBytes.random(KEY_BYTES, random)) {
            return store(key, bytes);
        }
    }

    /** Reads the key before it writes, so that a token without the right to change an existing key works too. */
    @Override
    public Outcome store(String key, SecretBytes bytes) {
        try {
            return createUnlessThere(KeyReference.named(key), bytes);
        } catch (KeysFailed failure) {
            throw refusals.of(failure);
        }
    }

    private Outcome createUnlessThere(KeyReference reference, SecretBytes key) {
        try {
            awaitDone(fetchOnce(reference).doOnNext(FetchedKey::close));
            return Outcome.PRESENT;
        } catch (KeysFailed missing) {
            if (!isNotSeen(missing)) {
                throw missing;
            }
            return making.create(reference, key, await(version()), missing);
        }
    }

    @Override
    public String provider() {
        return name;
    }

    @Override
    public List<Host> examinedHosts() {
        return List.of(new Host(null, examine()));
    }

    @Override
    public boolean hasToken() {
        return true;
    }

    /** Returns the server's certificates, and how long our token is valid. Fails with {@code KeysFailed}. */
    Mono<Report> examine() {
        return session.ask(
                        token -> VaultRequest.get(place, "/v1/auth/token/lookup-self", token),
                        (answer, read, told) ->
                                new Report(answer.serverCertificates(), null, TokenLookup.read(answer, read, told)))
                .onErrorMap(KeysFailed.class, refusals::of);
    }

    @Override
    public String toString() {
        return "Vault at " + place.authority() + " (provider \"" + name + "\")";
    }

    private Mono<FetchedKey> fetchOnce(KeyReference reference) {
        return Mono.defer(() -> {
            // An impossible name fails here, before a server is asked.
            String path = KeyPath.of(place.mount(), reference);
            return at(path, reference)
                    .onErrorResume(VaultKeyProvider::isNotSeen, missing -> inVersionOne(reference, missing));
        });
    }

    /**
     * Looks for the key in a store of version 1. It has another path there, and a token for it may see nothing at the path of
     * version 2.
     */
    private Mono<FetchedKey> inVersionOne(KeyReference reference, Throwable missing) {
        return version()
                .flatMap(known -> known == MountVersion.ONE
                        ? at(KeyPath.inVersionOne(place.mount(), reference), reference)
                        : Mono.error(missing));
    }

    private Mono<FetchedKey> at(String path, KeyReference reference) {
        return session.<FetchedKey>ask(
                        token -> VaultRequest.get(place, path, token),
                        (answer, read, told) -> found(answer, read, reference, told))
                .doOnDiscard(FetchedKey.class, FetchedKey::close);
    }

    private Mono<MountVersion> version() {
        return session.ask(
                token -> VaultRequest.get(place, MountVersion.path(place.mount()), token), (answer, read, told) -> {
                    return switch (answer.status()) {
                        case 200 ->
                            MountVersion.read(read, place.mount())
                                    .orElseThrow(
                                            () -> refusals.notVaults(answer, "no type or path of the mount", null));
                        case 400, 401, 403, 404, 405 -> MountVersion.UNKNOWN;
                        // Any other answer says nothing about the store, which may have the key at the path of version
                        // 1.
                        default -> throw refusals.of(answer, read, KeyReference.ONLY, told);
                    };
                });
    }

    private FetchedKey found(VaultAnswer answer, KeyVersion read, KeyReference reference, @Nullable String told) {
        if (answer.status() != 200) {
            throw refusals.of(answer, read, reference, told);
        }
        SecretBytes key = read.key();
        if (key == null) {
            throw refusals.notAKey(reference, read);
        }
        if (key.length() != 16 && key.length() != 32) {
            throw refusals.wrongLength(reference, key.length());
        }
        FetchedKey found = new FetchedKey(key.duplicate(), reference.key(), read.version(), KeyState.NOT_KEPT);
        CheckValue expected = reference.check();
        if (expected != null && !expected.equals(found.check())) {
            found.close();
            throw refusals.otherKey(reference, found, expected);
        }
        return found;
    }

    /** Returns whether the key is missing, or hidden from our token. */
    private static boolean isNotSeen(Throwable failure) {
        return VaultSession.isDenied(failure) || failure instanceof KeysFailed keys && keys.reason() == Reason.ABSENT;
    }

    private static boolean isGone(Throwable failure) {
        return failure instanceof KeysFailed keys
                && (keys.reason() == Reason.ABSENT || keys.reason() == Reason.LOST || keys.reason() == Reason.STATE);
    }
}
