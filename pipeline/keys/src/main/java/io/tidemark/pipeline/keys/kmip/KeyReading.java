package io.tidemark.pipeline.keys.kmip;

import io.tidemark.crypto.SecretBytes;
import io.tidemark.kmip.KeyMaterial;
import io.tidemark.kmip.KmipException;
import io.tidemark.kmip.UniqueIdentifier;
import io.tidemark.kmip.message.ProtocolVersion;
import io.tidemark.kmip.message.attribute.Attribute;
import io.tidemark.kmip.message.attribute.AttributeName;
import io.tidemark.kmip.message.attribute.Attributes;
import io.tidemark.kmip.message.attribute.CryptographicAlgorithm;
import io.tidemark.kmip.message.attribute.GetAttributes;
import io.tidemark.kmip.message.attribute.ObjectType;
import io.tidemark.kmip.message.attribute.State;
import io.tidemark.kmip.message.key.ManagedObject;
import io.tidemark.kmip.message.operation.Export;
import io.tidemark.kmip.message.operation.Get;
import io.tidemark.kmip.ttlv.Tag;
import io.tidemark.kmip.ttlv.TtlvItem;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.keys.provider.KeyState;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Fetches one key by its identifier, in whatever state it is. */
final class KeyReading {
    private static final List<AttributeName> STATE_AND_NAME =
            List.of(AttributeName.of(Tag.STATE), AttributeName.of(Tag.NAME));

    private final KmipAccess server;
    private final EventLog events;
    private final Set<String> told = ConcurrentHashMap.newKeySet();

    KeyReading(KmipAccess server, EventLog events) {
        this.server = server;
        this.events = events;
    }

    /**
     * Returns the key, which is given. Fails with {@code KmipException} and {@link KeysFailed}.
     *
     * @param reference the key that is wanted. If it was found by name, the server must confirm the name
     */
    Mono<FetchedKey> read(UniqueIdentifier id, KeyReference reference) {
        // This does not use {@code usingWhen}, which holds the result back until the object is closed. A cancel in that
        // time would leave a key in memory.
        return server.ask(Get.of(id))
                .flatMap(given -> Mono.using(
                        () -> given,
                        object -> described(id, reference, object.key().attributes())
                                .map(attributes -> key(object, id, reference, attributes)),
                        ManagedObject::close))
                .onErrorResume(
                        failure -> isOf(failure, KmipException.Kind.WRONG_LIFECYCLE_STATE),
                        refused -> inSpiteOfItsState(id, reference, (KmipException) refused));
    }

    /** Returns state and names. Cosmian sends them with the key. Other servers are asked. */
    private Mono<Attributes> described(UniqueIdentifier id, KeyReference reference, Attributes sent) {
        boolean enough = sent.state().isPresent()
                && !(wasSearched(reference) && sent.names().isEmpty());
        // Some servers hide an object if the client may not read its attributes, although they have just returned its
        // key.
        return enough
                ? Mono.just(sent)
                : attributes(id)
                        .onErrorResume(
                                failure -> isOf(failure, KmipException.Kind.KEY_NOT_FOUND), hidden -> Mono.just(sent));
    }

    /** Returns state and names; nothing if the server does not tell them. */
    private Mono<Attributes> attributes(UniqueIdentifier id) {
        return server.ask(new GetAttributes(id, STATE_AND_NAME))
                .onErrorResume(
                        failure -> isOf(failure, KmipException.Kind.NOT_PERMITTED)
                                || isOf(failure, KmipException.Kind.SERVER_REFUSED),
                        silent -> Mono.just(Attributes.NONE));
    }

    /** Returns state and names of a key that was found by name. Fails as {@link #requireName}. */
    Mono<Attributes> found(UniqueIdentifier id, KeyReference reference) {
        return attributes(id)
                .doOnNext(attributes -> requireName(attributes, reference, identified(reference.key(), id)));
    }

    /** Emits the key's Deactivation Date, if it has one. A date of 1970 can mean that there is none. */
    Mono<Instant> deactivation(UniqueIdentifier id) {
        return server.ask(new GetAttributes(id, List.of(AttributeName.of(Tag.DEACTIVATION_DATE))))
                .flatMapIterable(Attributes::list)
                .map(Attribute::value)
                .ofType(TtlvItem.DateTime.class)
                .filter(date -> date.tag().equals(Tag.DEACTIVATION_DATE) && date.epochSeconds() > 0)
                .map(TtlvItem.DateTime::instant)
                .next();
    }

    /** Returns the state; empty if the server does not tell it. */
    Mono<Optional<State>> state(UniqueIdentifier id) {
        return attributes(id).map(Attributes::state);
    }

    /**
     * Fetches a key that the server refuses because of its state. Cosmian does not return a deactivated key by Get, but by
     * Export in KMIP 2.x.
     */
    private Mono<FetchedKey> inSpiteOfItsState(UniqueIdentifier id, KeyReference reference, KmipException refused) {
        return attributes(id).flatMap(attributes -> {
            requireNotDestroyed(attributes, id);
            return server.ask(new Export(id, null), ProtocolVersion.V2_1)
                    .flatMap(given -> Mono.using(
                            () -> given,
                            answer -> Mono.fromCallable(() -> key(answer.object(), id, reference, attributes)
                                    .asExported()),
                            Export.Answer::close))
                    .onErrorMap(KmipException.class, failure -> failure.isTransient() ? failure : refused);
        });
    }

    /** Returns the state of a key that may not leave its server. Fails if the key was destroyed. */
    Mono<KeyState> stateAtServer(UniqueIdentifier id) {
        return server.ask(new GetAttributes(id, STATE_AND_NAME))
                .doOnNext(attributes -> requireNotDestroyed(attributes, id))
                .map(KeyReading::state);
    }

    private static void requireNotDestroyed(Attributes attributes, UniqueIdentifier id) {
        if (attributes.state().filter(StateWords::isDestroyed).isPresent()) {
            throw KmipRefusals.lost(identified(null, id), null);
        }
    }

    private static KeyState state(Attributes attributes) {
        Optional<State> state = attributes.state();
        if (state.isEmpty()) {
            return KeyState.NOT_KEPT;
        }
        return switch (state.get()) {
            case PRE_ACTIVE -> KeyState.PRE_ACTIVE;
            case ACTIVE -> KeyState.ACTIVE;
            case DEACTIVATED -> KeyState.DEACTIVATED;
            case COMPROMISED -> KeyState.COMPROMISED;
            case DESTROYED, DESTROYED_COMPROMISED ->
                throw new IllegalStateException("a destroyed key was not refused before");
        };
    }

    private static boolean wasSearched(KeyReference reference) {
        return reference.key() != null && reference.uniqueIdentifier() == null;
    }

    /**
     * Checks that a key that was found by name really has this name. Cosmian before 5.22 ignored the name in a search and could
     * return any key. If the server does not tell the names, a check value or a proof has to show that it is the right key.
     * Without one the key is refused: a keyset could be encrypted with somebody else's key, and would be lost when its owner
     * destroys it.
     */
    static void requireName(Attributes attributes, KeyReference reference, KeyReference which) {
        if (!wasSearched(reference)) {
            return;
        }
        List<String> found = attributes.names();
        if (found.isEmpty() && reference.check() == null && reference.proof() == null) {
            throw new KeysFailed(
                    Reason.UNNAMED,
                    which.described() + " was found by that name, and the server does not return its name",
                    "allow this client Get Attributes on the server: otherwise this may be somebody else's key",
                    null);
        }
        if (!found.isEmpty() && !found.contains(Attribute.pgTdeNameAsRead(String.valueOf(reference.key())))) {
            throw new KeysFailed(
                    Reason.WRONG,
                    which.described() + " was found by that name, but is called "
                            + KmipException.quoted(String.join("\", \"", found)),
                    "the server's search by name does not work: is there a newer release of the server?",
                    null);
        }
    }

    private FetchedKey key(ManagedObject object, UniqueIdentifier id, KeyReference reference, Attributes attributes) {
        KeyReference which = identified(reference.key(), id);
        requireNotDestroyed(attributes, id);
        requireName(attributes, reference, which);
        KeyState state = state(attributes);
        KeyMaterial material = object.key().material();
        CryptographicAlgorithm algorithm = object.key().algorithm();
        if (object.type() != ObjectType.SYMMETRIC_KEY
                || algorithm != null && !algorithm.equals(CryptographicAlgorithm.AES)) {
            throw new KeysFailed(Reason.WRONG, which.described() + " is not an AES key", null, null);
        }
        if (material.length() != 16 && material.length() != 32) {
            throw new KeysFailed(
                    Reason.WRONG,
                    which.described() + " has " + material.length() + " bytes, expected 16 or 32",
                    null,
                    null);
        }
        warn(which, state);
        byte[] raw = material.insecureCopy();
        try {
            return new FetchedKey(SecretBytes.copyOf(raw), reference.key(), id.value(), state);
        } finally {
            Arrays.fill(raw, (byte) 0);
        }
    }

    /** Reports a deactivated or compromised key, once for each key and state. */
    private void warn(KeyReference which, KeyState state) {
        boolean worth = state == KeyState.COMPROMISED || state == KeyState.DEACTIVATED;
        if (worth && told.add(state + " " + which.uniqueIdentifier())) {
            EventKind kind = state == KeyState.COMPROMISED ? KmipKeyEvent.KEY_COMPROMISED : KmipKeyEvent.KEY_RETIRED;
            events.report(
                    Event.of(kind).with("provider", server.settings().name()).with("key", which.described()));
        }
    }

    static KeyReference identified(@Nullable String name, UniqueIdentifier id) {
        return new KeyReference(name, id.value(), null);
    }

    static boolean isOf(Throwable failure, KmipException.Kind kind) {
        return failure instanceof KmipException kmip && kmip.kind() == kind;
    }
}
