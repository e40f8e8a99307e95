package io.tidemark.pipeline.keys.kmip;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.sequential;

import io.tidemark.crypto.KeyAccess;
import io.tidemark.crypto.SecretBytes;
import io.tidemark.kmip.KeyMaterial;
import io.tidemark.kmip.KmipException;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.KeyCreator;
import io.tidemark.pipeline.keys.provider.KeyProvider;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.keys.provider.KeyState;
import io.tidemark.pipeline.keys.provider.KeyWrapper;
import io.tidemark.pipeline.keys.provider.KeyWrapper.Wrapped;
import io.tidemark.pipeline.keys.provider.PrincipalKeyStore;
import io.tidemark.pipeline.keys.provider.TimeLimit;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.concurrent.TimeoutException;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Keys at a KMIP server, found by name or by unique identifier. A deactivated key is fetched if its server returns it in any
 * way. A compromised key is fetched with a warning. A destroyed key is reported as lost. If a key may not leave the server, the
 * server encrypts and decrypts with it.
 */
public final class KmipKeyProvider implements KeyProvider, KeyCreator, PrincipalKeyStore, KeyWrapper {
    /**
     * The beginning of the name of a key that was created while another process did the same. The key's identifier follows. A
     * keyset may be encrypted with such a key.
     */
    public static final String LEFT_OVER = "tidemark-left-over-";

    private final KmipAccess server;
    private final TimeLimit limit;
    private final KmipRefusals refusals;
    private final KeyReading reading;
    private final KeySearch search;
    private final KmipKeyCreation making;
    private final ServerCipher cipher;

    /**
     * @param clients creates the client when it is first needed, and closes it
     * @param timers measure the time limit of an operation. Their work does not block
     * @param random for IVs
     * @param events receives warnings about keys that are used in spite of their state
     */
    public KmipKeyProvider(
            KmipServerSettings settings, KmipClients clients, Scheduler timers, SecureRandom random, EventLog events) {
        this.server = clients.access(settings);
        this.limit = new TimeLimit(settings.waits().whole(), timers);
        this.refusals = new KmipRefusals(server);
        this.reading = new KeyReading(server, events);
        this.search = new KeySearch(server, reading, refusals, events);
        this.making = new KmipKeyCreation(server, search, reading, events);
        this.cipher = new ServerCipher(server, search, random);
    }

    @Override
    public String name() {
        return server.settings().name();
    }

    /** Sets up TLS in the background, which takes most of a second in a new process. Makes no connection. */
    @Override
    public void prepare() {
        server.prepare();
    }

    @Override
    public Mono<FetchedKey> fetch(KeyReference reference) {
        return told(limit.on(ready(search.fetch(reference)), FetchedKey::close), reference)
                .doOnDiscard(FetchedKey.class, FetchedKey::close);
    }

    /** The date is the key's Deactivation Date. Of several keys with one name, none is asked. */
    @Override
    public Mono<End> endOf(KeyReference reference) {
        return told(
                limit.on(ready(Mono.defer(() -> search.located(reference))
                        .filter(ids -> ids.size() == 1)
                        .flatMap(ids -> reading.deactivation(ids.get(0)))
                        .map(date -> new End(date, End.How.DEACTIVATED)))),
                reference);
    }

    @Override
    public Mono<KeyState> stateOf(String id) {
        return told(
                limit.on(ready(Mono.defer(() -> reading.stateAtServer(KeySearch.identifier(id))))),
                new KeyReference(null, id, null));
    }

    @Override
    public Outcome create(String key) {
        KeyReference reference = KeyReference.named(key);
        return await(told(limit.on(ready(sequential(() -> making.create(reference)))), reference));
    }

    @Override
    public Outcome store(String name, SecretBytes key) {
        KeyReference reference = KeyReference.named(name);
        byte[] raw = key.copy(KeyAccess.insecure());
        try (KeyMaterial material = KeyMaterial.copyOf(raw)) {
            return await(told(limit.on(ready(sequential(() -> making.register(reference, material)))), reference));
        } finally {
            Arrays.fill(raw, (byte) 0);
        }
    }

    @Override
    public Mono<Wrapped> wrap(KeyReference key, SecretBytes secret, byte[] associatedData) {
        return told(limit.on(ready(cipher.wrap(key, secret, associatedData))), key);
    }

    @Override
    public Mono<SecretBytes> unwrap(KeyReference key, byte[] wrapped, byte[] associatedData) {
        return told(limit.on(ready(cipher.unwrap(key, wrapped, associatedData)), SecretBytes::close), key)
                .doOnDiscard(SecretBytes.class, SecretBytes::close);
    }

    /** Checks the files of our certificate before the work begins. */
    private <T> Mono<T> ready(Mono<T> work) {
        return server.ready().then(work);
    }

    /** Turns all failures into {@code KeysFailed} or {@code UsageError}. */
    private <T> Mono<T> told(Mono<T> work, KeyReference reference) {
        return work.onErrorMap(
                        TimeoutException.class,
                        timeout -> KmipRefusals.late(
                                timeout, reference, limit.time().toMillis()))
                .onErrorResume(
                        KmipException.class,
                        failure -> refusals.of(failure, reference).flatMap(Mono::error))
                .onErrorMap(KeysFailed.class, refusals::named);
    }

    @Override
    public String toString() {
        return "KMIP server " + server.hosts() + " (provider \"" + name() + "\")";
    }
}
