package io.tidemark.crypto.keyset;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.crypto.tink.AccessesPartialKey;
import com.google.crypto.tink.Configuration;
import com.google.crypto.tink.InsecureSecretKeyAccess;
import com.google.crypto.tink.KeyStatus;
import com.google.crypto.tink.KeysetHandle;
import com.google.crypto.tink.TinkJsonProtoKeysetFormat;
import com.google.crypto.tink.streamingaead.AesGcmHkdfStreamingKey;
import com.google.crypto.tink.streamingaead.AesGcmHkdfStreamingParameters;
import com.google.crypto.tink.streamingaead.StreamingAeadConfig2026;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.tidemark.crypto.KeyAccess;
import io.tidemark.crypto.MalformedKeyset;
import io.tidemark.crypto.SecretBytes;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Reads and writes keysets with Tink. It also refuses keysets that Tink would accept, but the repository format does not: other
 * streaming keys, keys that are disabled, and other prefixes.
 */
final class TinkKeyset {
    // A constant, because each constructor reference in the code would make its own class when it first runs, and
    // archive-push has to start quickly.
    private static final StrictJson.Fault FAULT = MalformedKeyset::new;

    /** Enough for a new key on every day of 50 years, and few enough to limit what a forged file can cost. */
    static final int MAX_KEYS = 20_000;

    private static final AesGcmHkdfStreamingParameters PARAMETERS = parameters();
    private static final Configuration TINK = StreamingAeadConfig2026.get();

    /** Whether a key seals new objects, or only opens old ones. */
    enum Use {
        PRIMARY,
        OPENS_ONLY
    }

    /** A key with its id in Tink. The keyset that is made from it closes {@code material}. */
    record Entry(long id, SecretBytes material, Use use) {}

    private TinkKeyset() {}

    static SealingKeyset create() {
        return of(build(KeysetHandle.newBuilder()));
    }

    static SealingKeyset withNewPrimary(SealingKeyset old) {
        return of(build(KeysetHandle.newBuilder(handle(old.json()))));
    }

    static SealingKeyset parse(byte[] json) {
        requireShape(json);
        SecretBytes kept = SecretBytes.copyOf(json);
        return new SealingKeyset(kept, entries(handle(kept)));
    }

    private static KeysetHandle build(KeysetHandle.Builder builder) {
        try {
            return builder.setConfiguration(TINK)
                    .addEntry(KeysetHandle.generateEntryFromParameters(PARAMETERS)
                            .withRandomId()
                            .makePrimary())
                    .build();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Tink made no key", e);
        }
    }

    private static SealingKeyset of(KeysetHandle handle) {
        try {
            byte[] json = TinkJsonProtoKeysetFormat.serializeKeyset(handle, TINK, InsecureSecretKeyAccess.get())
                    .strip()
                    .getBytes(UTF_8);
            SealingKeyset made = parse(json);
            Arrays.fill(json, (byte) 0);
            return made;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Tink did not write its own keyset", e);
        }
    }

    private static KeysetHandle handle(SecretBytes json) {
        byte[] plain = json.copy(KeyAccess.insecure());
        try {
            return TinkJsonProtoKeysetFormat.parseKeyset(new String(plain, UTF_8), TINK, InsecureSecretKeyAccess.get());
        } catch (GeneralSecurityException | RuntimeException e) {
            // Leave out the cause: Tink's messages quote the text that it cannot parse, which holds keys.
            throw new MalformedKeyset(
                    "not a keyset in Tink's JSON form (" + e.getClass().getSimpleName() + ")");
        } finally {
            Arrays.fill(plain, (byte) 0);
        }
    }

    @AccessesPartialKey
    private static List<Entry> entries(KeysetHandle handle) {
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < handle.size(); i++) {
            KeysetHandle.Entry entry = handle.getAt(i);
            long id = Integer.toUnsignedLong(entry.getId());
            if (entry.getStatus() != KeyStatus.ENABLED) {
                throw new MalformedKeyset("key " + id + " is not ENABLED");
            }
            if (!(entry.getKey() instanceof AesGcmHkdfStreamingKey key)
                    || !key.getParameters().equals(PARAMETERS)) {
                throw new MalformedKeyset(
                        "key " + id
                                + " is not AesGcmHkdfStreaming with a 32-byte key, derived 32 bytes, SHA-256, segments of 65536");
            }
            byte[] raw = key.getInitialKeyMaterial().toByteArray(InsecureSecretKeyAccess.get());
            entries.add(new Entry(id, SecretBytes.copyOf(raw), entry.isPrimary() ? Use.PRIMARY : Use.OPENS_ONLY));
            Arrays.fill(raw, (byte) 0);
        }
        return entries;
    }

    /** Checks what Tink ignores: the prefix of streaming keys, ids that occur twice, and unknown fields. */
    private static void requireShape(byte[] json) {
        JsonObject keyset = StrictJson.object(json, FAULT);
        StrictJson.requireOnly(keyset, Set.of("primaryKeyId", "key"), FAULT);
        Set<String> ids = new HashSet<>();
        List<JsonElement> keys = StrictJson.array(keyset, "key", FAULT);
        if (keys.size() > MAX_KEYS) {
            throw new MalformedKeyset("keyset of " + keys.size() + " keys, more than " + MAX_KEYS);
        }
        for (JsonElement element : keys) {
            JsonObject key = StrictJson.asObject(element, FAULT);
            StrictJson.requireOnly(key, Set.of("keyData", "status", "keyId", "outputPrefixType"), FAULT);
            JsonObject data = StrictJson.object(key, "keyData", FAULT);
            StrictJson.requireOnly(data, Set.of("typeUrl", "value", "keyMaterialType"), FAULT);
            if (!StrictJson.string(data, "keyMaterialType", FAULT).equals("SYMMETRIC")) {
                throw new MalformedKeyset("a key's material is not SYMMETRIC");
            }
            String prefix = StrictJson.string(key, "outputPrefixType", FAULT);
            if (!prefix.equals("RAW")) {
                throw new MalformedKeyset("a key's output prefix is not RAW");
            }
            if (!ids.add(Long.toString(StrictJson.integer(key, "keyId", 0, 0xFFFFFFFFL, FAULT)))) {
                throw new MalformedKeyset("two keys have the same id");
            }
        }
    }

    private static AesGcmHkdfStreamingParameters parameters() {
        try {
            return AesGcmHkdfStreamingParameters.builder()
                    .setKeySizeBytes(32)
                    .setDerivedAesGcmKeySizeBytes(32)
                    .setHkdfHashType(AesGcmHkdfStreamingParameters.HashType.SHA256)
                    .setCiphertextSegmentSizeBytes(65_536)
                    .build();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Tink refused the format's own parameters", e);
        }
    }
}
