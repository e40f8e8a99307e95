package io.tidemark.pipeline.keys.kmip;

import io.tidemark.crypto.KeyAccess;
import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.keyset.ProviderKey;
import io.tidemark.kmip.KeyMaterial;
import io.tidemark.kmip.KmipException;
import io.tidemark.kmip.UniqueIdentifier;
import io.tidemark.kmip.message.Bytes;
import io.tidemark.kmip.message.attribute.AttributeName;
import io.tidemark.kmip.message.attribute.Attributes;
import io.tidemark.kmip.message.attribute.GetAttributes;
import io.tidemark.kmip.message.attribute.State;
import io.tidemark.kmip.message.attribute.UsageMask;
import io.tidemark.kmip.message.operation.Decrypt;
import io.tidemark.kmip.message.operation.Encrypt;
import io.tidemark.kmip.ttlv.Tag;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.keys.provider.KeyWrapper.Wrapped;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;

/**
 * Encrypts and decrypts by AES-GCM with a key that does not leave the server. The result has the IV (12 bytes), the ciphertext
 * and the tag (16 bytes) in this order, as {@code docs/FORMAT.md} demands.
 */
final class ServerCipher {
    private static final int IV_BYTES = 12;
    private static final int TAG_BYTES = 16;
    /** The result reasons for a wrong authentication tag: the first from Cosmian, the second from PyKMIP. */
    private static final List<Integer> WRONG_TAG = List.of(0x0A, 0x100);

    private static final List<AttributeName> STATE_AND_USE = Stream.of(
                    Tag.STATE, Tag.CRYPTOGRAPHIC_USAGE_MASK, Tag.NAME)
            .map(AttributeName::of)
            .toList();

    private final KmipAccess server;
    private final KeySearch search;
    private final SecureRandom random;

    ServerCipher(KmipAccess server, KeySearch search, SecureRandom random) {
        this.server = server;
        this.search = search;
        this.random = random;
    }

    /** @param secret lent until the end */
    Mono<Wrapped> wrap(KeyReference reference, SecretBytes secret, byte[] associatedData) {
        return one(reference)
                .flatMap(id -> requireFit(id, reference)
                        .then(Mono.defer(() -> sealed(id, secret, associatedData)))
                        .map(bytes -> new Wrapped(
                                new ProviderKey(
                                        server.settings().name(), String.valueOf(reference.key()), id.value(), null),
                                bytes)));
    }

    /**
     * Returns the only key that is meant. If several have the name, no check value can select one, because the key does not
     * leave the server.
     */
    private Mono<UniqueIdentifier> one(KeyReference reference) {
        String id = reference.uniqueIdentifier();
        if (id != null) {
            return Mono.fromCallable(() -> KeySearch.identifier(id));
        }
        return search.located(reference).flatMap(ids -> switch (ids.size()) {
            case 0 -> search.none(reference);
            case 1 -> Mono.just(ids.get(0));
            default ->
                Mono.error(new KeysFailed(
                        Reason.AMBIGUOUS,
                        ids.size() + " keys have the name \"" + reference.key() + "\": "
                                + KeySearch.some(ids.stream()
                                        .map(UniqueIdentifier::toString)
                                        .toList()),
                        "rename all but the one that is meant",
                        null));
        });
    }

    /** Checks state and usage before the request, because servers report an unsuitable key as denied or missing. */
    private Mono<Void> requireFit(UniqueIdentifier id, KeyReference reference) {
        return server.ask(new GetAttributes(id, STATE_AND_USE))
                .doOnNext(attributes -> {
                    KeyReference which = KeyReading.identified(reference.key(), id);
                    KeyReading.requireName(attributes, reference, which);
                    requireFit(attributes, which);
                })
                .then();
    }

    private static void requireFit(Attributes attributes, KeyReference which) {
        State state = attributes.state().orElse(State.ACTIVE);
        switch (state) {
            case ACTIVE -> {}
            case PRE_ACTIVE ->
                throw new KeysFailed(
                        Reason.STATE,
                        which.described() + " is not active yet",
                        "a server encrypts with active keys only: activate it, which --create-keys does",
                        null);
            case DEACTIVATED, COMPROMISED ->
                throw new KeysFailed(
                        Reason.STATE,
                        which.described() + " is " + StateWords.of(state) + ": nothing new is encrypted under it",
                        "it still decrypts what it has encrypted; name another key in keys.recipients",
                        null);
            case DESTROYED, DESTROYED_COMPROMISED -> throw KmipRefusals.lost(which, null);
        }
        UsageMask usage = attributes.usage().orElse(UsageMask.ENCRYPT.and(UsageMask.DECRYPT));
        if (!usage.allows(UsageMask.ENCRYPT.and(UsageMask.DECRYPT))) {
            throw new KeysFailed(
                    Reason.DENIED,
                    which.described() + " may be used for " + usage + " only, not to encrypt and to decrypt",
                    "its Cryptographic Usage Mask must include Encrypt and Decrypt",
                    null);
        }
    }

    private Mono<byte[]> sealed(UniqueIdentifier id, SecretBytes secret, byte[] associatedData) {
        byte[] iv = new byte[IV_BYTES];
        random.nextBytes(iv);
        return Mono.using(
                () -> material(secret),
                plaintext -> server.ask(new Encrypt(id, plaintext, Bytes.of(iv), Bytes.of(associatedData)))
                        .map(answer -> joined(
                                iv, answer.ciphertext().toArray(), answer.tag().toArray())),
                KeyMaterial::close);
    }

    private static KeyMaterial material(SecretBytes secret) {
        byte[] raw = secret.copy(KeyAccess.insecure());
        try {
            return KeyMaterial.copyOf(raw);
        } finally {
            Arrays.fill(raw, (byte) 0);
        }
    }

    private static byte[] joined(byte[] iv, byte[] ciphertext, byte[] tag) {
        byte[] joined = Arrays.copyOf(iv, IV_BYTES + ciphertext.length + TAG_BYTES);
        System.arraycopy(ciphertext, 0, joined, IV_BYTES, ciphertext.length);
        System.arraycopy(tag, 0, joined, IV_BYTES + ciphertext.length, TAG_BYTES);
        return joined;
    }

    /**
     * Returns the secret, which is given. If the key with this identifier does not decrypt it, all keys with the same name are
     * tried. The tag shows which one is right.
     */
    Mono<SecretBytes> unwrap(KeyReference reference, byte[] wrapped, byte[] associatedData) {
        if (wrapped.length < IV_BYTES + TAG_BYTES) {
            return Mono.error(() -> new KeysFailed(
                    Reason.WRONG, wrapped.length + " bytes are too few for IV, ciphertext and tag", null, null));
        }
        String id = reference.uniqueIdentifier();
        if (id == null) {
            return byName(reference, wrapped, associatedData);
        }
        Mono<SecretBytes> asked =
                Mono.defer(() -> opened(KeySearch.identifier(id), reference, wrapped, associatedData));
        return reference.key() == null
                ? asked
                : asked.onErrorResume(
                        KeySearch::isAboutThisObject,
                        there -> byName(KeyReference.named(reference.key()), wrapped, associatedData)
                                .onErrorMap(failure -> KeySearch.isAboutThisObject(failure) ? there : failure));
    }

    private Mono<SecretBytes> byName(KeyReference reference, byte[] wrapped, byte[] associatedData) {
        return search.located(reference)
                .flatMap(ids -> ids.isEmpty() ? search.none(reference) : any(ids, reference, wrapped, associatedData));
    }

    private Mono<SecretBytes> any(
            List<UniqueIdentifier> ids, KeyReference reference, byte[] wrapped, byte[] associatedData) {
        Mono<SecretBytes> first = opened(ids.get(0), reference, wrapped, associatedData);
        return ids.size() == 1
                ? first
                : first.onErrorResume(
                        KeySearch::isAboutThisObject,
                        other -> any(ids.subList(1, ids.size()), reference, wrapped, associatedData));
    }

    private Mono<SecretBytes> opened(
            UniqueIdentifier id, KeyReference reference, byte[] wrapped, byte[] associatedData) {
        int end = wrapped.length - TAG_BYTES;
        Decrypt decrypt = new Decrypt(
                id,
                Bytes.of(Arrays.copyOfRange(wrapped, IV_BYTES, end)),
                Bytes.of(Arrays.copyOf(wrapped, IV_BYTES)),
                Bytes.of(associatedData),
                Bytes.of(Arrays.copyOfRange(wrapped, end, wrapped.length)));
        KeyReference which = KeyReading.identified(reference.key(), id);
        return server.ask(decrypt)
                .map(ServerCipher::secret)
                .onErrorMap(
                        KmipException.class,
                        failure ->
                                WRONG_TAG.contains(KmipRefusals.reason(failure)) ? wrongTag(which, failure) : failure)
                .onErrorResume(
                        failure -> KeyReading.isOf(failure, KmipException.Kind.NOT_PERMITTED),
                        denied -> explained(id, which, (KmipException) denied));
    }

    private static KeysFailed wrongTag(KeyReference which, KmipException failure) {
        return new KeysFailed(
                Reason.WRONG,
                "the ciphertext fails authentication with " + which.described() + ": " + KmipRefusals.said(failure),
                "it was encrypted with another key, or it was changed",
                failure);
    }

    /** Explains a refusal by the key's state, because servers only say that the key is denied. */
    private Mono<SecretBytes> explained(UniqueIdentifier id, KeyReference which, KmipException denied) {
        return server.ask(new GetAttributes(id, STATE_AND_USE))
                .onErrorResume(failure -> Mono.just(Attributes.NONE))
                .flatMap(attributes -> {
                    State state = attributes.state().orElse(State.ACTIVE);
                    return switch (state) {
                        case ACTIVE -> Mono.<SecretBytes>error(denied);
                        case PRE_ACTIVE, DEACTIVATED, COMPROMISED ->
                            Mono.error(new KeysFailed(
                                    Reason.STATE,
                                    which.described() + " does not decrypt in the state " + StateWords.of(state) + ": "
                                            + KmipRefusals.said(denied),
                                    "another recipient, or the recovery key, still decrypts the keyset",
                                    denied));
                        case DESTROYED, DESTROYED_COMPROMISED -> Mono.error(KmipRefusals.lost(which, denied));
                    };
                });
    }

    private static SecretBytes secret(KeyMaterial plaintext) {
        byte[] raw = plaintext.insecureCopy();
        try (plaintext) {
            return SecretBytes.copyOf(raw);
        } finally {
            Arrays.fill(raw, (byte) 0);
        }
    }
}
