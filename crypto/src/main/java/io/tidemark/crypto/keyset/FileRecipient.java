package io.tidemark.crypto.keyset;

import io.tidemark.crypto.KeyMismatch;
import io.tidemark.crypto.SecretBytes;
import java.security.SecureRandom;

/**
 * A recipient whose key is in a file of 32 bytes. Every process that archives opens the keyset, so this does not need
 * BouncyCastle, which is slow to load.
 *
 * @param name its name in the configuration
 * @param check the key's check value, by which people recognise the right file
 * @param ciphertext base64 of IV (12) ‖ ciphertext ‖ tag (16)
 */
public record FileRecipient(String name, CheckValue check, String ciphertext) implements Recipient {
    public FileRecipient {
        Base64Text.require(ciphertext, AesGcmWrap.OVERHEAD_BYTES);
    }

    /** Encrypts a keyset with the key. Both are lent, and {@code random} makes the IV. */
    public static FileRecipient wrap(
            String name, SecretBytes key, SealingKeyset keyset, KeysetContext context, SecureRandom random) {
        return new FileRecipient(
                name,
                CheckValue.of(key),
                Base64Text.encode(AesGcmWrap.wrap(key, keyset.json(), context.associatedData(), random)));
    }

    /**
     * Opens the keyset, which the caller then owns.
     *
     * @param key the file's key, lent
     * @throws KeyMismatch if this is not the recipient's key, or if the recipient belongs to another generation
     * @throws io.tidemark.crypto.MalformedKeyset if it opens, but the keyset's digest is not the generation's
     */
    public SealingKeyset unwrap(SecretBytes key, KeysetContext context) {
        try (SecretBytes json = AesGcmWrap.unwrap(
                key, Base64Text.decode(ciphertext), context.associatedData(), cause -> mismatch(key, context, cause))) {
            return context.open(json);
        }
    }

    @Override
    public RecipientKind kind() {
        return RecipientKind.FILE;
    }

    @Override
    public Wrapping how() {
        return Wrapping.AES_GCM;
    }

    private KeyMismatch mismatch(SecretBytes key, KeysetContext context, Exception cause) {
        CheckValue found = CheckValue.of(key);
        String hint = found.equals(check)
                ? "the key is the right one by its check value: the generation is damaged or was moved"
                : "the key has check value " + found + ", the recipient's has " + check;
        return new KeyMismatch(
                "generation " + context.generation() + " of cluster " + context.cluster()
                        + " cannot be decrypted for file recipient '" + name + "'. HINT: " + hint,
                cause);
    }
}
