package io.tidemark.crypto.keyset;

import io.tidemark.crypto.KeyAccess;
import io.tidemark.crypto.KeyMismatch;
import io.tidemark.crypto.SecretBytes;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.regex.Pattern;

/**
 * A recipient with a public key, whose private half is in a safe. HPKE does not authenticate the sender: everybody who knows
 * the public key can make such a recipient. So before a keyset from here is used, its root must be checked with {@link
 * KeysetDerivations#requireRoot}.
 *
 * @param name its name in the configuration
 * @param id the public key's id, 16 hex digits
 * @param ciphertext base64 of enc (32) ‖ ciphertext ‖ tag (16)
 */
public record RecoveryRecipient(String name, String id, String ciphertext) implements Recipient {
    private static final Pattern ID = Pattern.compile("[0-9a-f]{16}");

    public RecoveryRecipient {
        if (!ID.matcher(id).matches()) {
            throw new IllegalArgumentException("not a recovery key id of sixteen lower-case hex digits");
        }
        Base64Text.require(ciphertext, HpkeWrap.OVERHEAD_BYTES);
    }

    /** Encrypts a keyset, which is lent, for the public key. */
    public static RecoveryRecipient wrap(
            String name, RecoveryPublicKey key, SealingKeyset keyset, KeysetContext context) {
        byte[] plain = keyset.json().copy(KeyAccess.insecure());
        try {
            return new RecoveryRecipient(
                    name, key.id(), Base64Text.encode(HpkeWrap.wrap(key, plain, context.associatedData())));
        } finally {
            Arrays.fill(plain, (byte) 0);
        }
    }

    /**
     * Opens the keyset, which the caller then owns. The caller must check its root before using it.
     *
     * @param key the private half, lent
     * @throws KeyMismatch if this is not the private half of the recipient's key, or if the recipient belongs to another
     *     generation
     * @throws io.tidemark.crypto.MalformedKeyset if it opens, but the keyset's digest is not the generation's
     */
    public SealingKeyset unwrap(RecoveryPrivateKey key, KeysetContext context) {
        byte[] plain;
        try {
            plain = HpkeWrap.unwrap(key, Base64Text.decode(ciphertext), context.associatedData());
        } catch (GeneralSecurityException e) {
            throw new KeyMismatch(
                    "generation " + context.generation() + " of cluster " + context.cluster()
                            + " cannot be decrypted for recovery key " + id + " with private key "
                            + key.publicKey().id(),
                    e);
        }
        try (SecretBytes json = SecretBytes.copyOf(plain)) {
            return context.open(json);
        } finally {
            Arrays.fill(plain, (byte) 0);
        }
    }

    @Override
    public RecipientKind kind() {
        return RecipientKind.RECOVERY;
    }

    @Override
    public Wrapping how() {
        return Wrapping.HPKE;
    }
}
