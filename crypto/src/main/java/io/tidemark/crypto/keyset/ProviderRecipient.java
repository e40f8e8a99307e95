package io.tidemark.crypto.keyset;

import io.tidemark.crypto.KeyMismatch;
import io.tidemark.crypto.SecretBytes;
import java.security.SecureRandom;

/**
 * A recipient whose key is in a KMIP server or Vault. To open the keyset, a process fetches the key ({@code aes-gcm}), or lets
 * the server decrypt ({@code kmip-encrypt}).
 *
 * @param kind that of the server
 * @param name its name in the configuration
 * @param key identifies the key
 * @param how {@link Wrapping#AES_GCM} or, for KMIP, {@link Wrapping#KMIP_ENCRYPT}
 * @param ciphertext base64 of IV (12) ‖ ciphertext ‖ tag (16)
 */
public record ProviderRecipient(RecipientKind kind, String name, ProviderKey key, Wrapping how, String ciphertext)
        implements Recipient {
    public ProviderRecipient {
        boolean possible = switch (kind) {
            case KMIP -> how == Wrapping.AES_GCM || how == Wrapping.KMIP_ENCRYPT;
            case FILE, RECOVERY -> false;
            default -> how == Wrapping.AES_GCM;
        };
        if (!possible) {
            throw new IllegalArgumentException("not a provider's recipient: " + kind.word() + " with " + how.word());
        }
        Base64Text.require(ciphertext, AesGcmWrap.OVERHEAD_BYTES);
    }

    /**
     * Encrypts a keyset with a fetched key. Both are lent, and {@code random} makes the IV.
     *
     * @param key identifies the key; its check value is replaced by that of {@code fetched}
     */
    public static ProviderRecipient wrap(
            RecipientKind kind,
            String name,
            ProviderKey key,
            SecretBytes fetched,
            SealingKeyset keyset,
            KeysetContext context,
            SecureRandom random) {
        return new ProviderRecipient(
                kind,
                name,
                new ProviderKey(key.provider(), key.name(), key.id(), CheckValue.of(fetched)),
                Wrapping.AES_GCM,
                Base64Text.encode(AesGcmWrap.wrap(fetched, keyset.json(), context.associatedData(), random)));
    }

    /**
     * Makes a recipient from a keyset that the KMS has encrypted, with the context as associated data.
     *
     * @param wrapped IV (12) ‖ ciphertext ‖ tag (16)
     */
    public static ProviderRecipient wrappedByServer(String name, ProviderKey key, byte[] wrapped) {
        return new ProviderRecipient(RecipientKind.KMIP, name, key, Wrapping.KMIP_ENCRYPT, Base64Text.encode(wrapped));
    }

    /** Returns the bytes that the KMS has to decrypt, as a new array: IV (12) ‖ ciphertext ‖ tag (16). */
    public byte[] wrapped() {
        return Base64Text.decode(ciphertext);
    }

    /**
     * Opens the keyset, which the caller then owns. Only for {@code aes-gcm}.
     *
     * @param fetched the key, lent
     * @throws KeyMismatch if this is not the recipient's key, or if the recipient belongs to another generation
     * @throws io.tidemark.crypto.MalformedKeyset if it opens, but the keyset's digest is not the generation's
     */
    public SealingKeyset unwrap(SecretBytes fetched, KeysetContext context) {
        if (how != Wrapping.AES_GCM) {
            throw new IllegalStateException("a recipient of " + how.word() + " has no key to be fetched");
        }
        try (SecretBytes json = AesGcmWrap.unwrap(
                fetched, wrapped(), context.associatedData(), cause -> mismatch(fetched, context, cause))) {
            return context.open(json);
        }
    }

    private KeyMismatch mismatch(SecretBytes fetched, KeysetContext context, Exception cause) {
        CheckValue found = CheckValue.of(fetched);
        String hint = found.equals(key.check())
                ? "the key is the right one by its check value: the generation is damaged or was moved"
                : "the key has check value " + found + ", the recipient's has " + key.check();
        return new KeyMismatch(
                "generation " + context.generation() + " of cluster " + context.cluster() + " cannot be decrypted for "
                        + kind.word() + " recipient '" + name + "'. HINT: " + hint,
                cause);
    }
}
