package io.tidemark.crypto.keyset;

import io.tidemark.crypto.MalformedKey;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The public half of a recovery key: 32 bytes for X25519. Not secret. */
public final class RecoveryPublicKey {
    static final int RAW_BYTES = 32;
    private static final int ID_BYTES = 8;

    /** The text that {@link #toPem} and OpenSSL write. Each backup reads it, and would otherwise wait until BouncyCastle is loaded. */
    private static final Pattern USUAL_PEM = Pattern.compile(
            "-----BEGIN PUBLIC KEY-----\nMCowBQYDK2VuAyEA([A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=)\n-----END PUBLIC KEY-----\n");

    private final byte[] raw;

    private RecoveryPublicKey(byte[] raw) {
        this.raw = raw;
    }

    static RecoveryPublicKey ofRaw(byte[] raw) {
        if (raw.length != RAW_BYTES) {
            throw new MalformedKey("an X25519 public key has " + RAW_BYTES + " bytes, not " + raw.length);
        }
        return new RecoveryPublicKey(raw.clone());
    }

    /**
     * Reads a PEM text with one {@code PUBLIC KEY} (SubjectPublicKeyInfo), as {@code openssl pkey -pubout} writes it.
     *
     * @throws MalformedKey if the text has no such key, or if it is not for X25519
     */
    public static RecoveryPublicKey parsePem(String pem) {
        Matcher usual = USUAL_PEM.matcher(pem);
        return usual.matches() ? ofRaw(Base64.getDecoder().decode(usual.group(1))) : RecoveryPem.readPublic(pem);
    }

    /** Returns the key as a PEM text, which {@link #parsePem} can read. */
    public String toPem() {
        return RecoveryPem.writePublic(raw);
    }

    /** Returns the first 8 bytes of SHA-256 of the key's 32 bytes, in hex. */
    public String id() {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(raw), 0, ID_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java runtime has no SHA-256", e);
        }
    }

    byte[] raw() {
        return raw.clone();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof RecoveryPublicKey key && MessageDigest.isEqual(raw, key.raw);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(raw);
    }

    @Override
    public String toString() {
        return "RecoveryPublicKey[" + id() + "]";
    }
}
