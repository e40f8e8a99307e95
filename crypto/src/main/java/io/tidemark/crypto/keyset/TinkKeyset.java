package io.tidemark.crypto.keyset;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.tidemark.crypto.MalformedKeyset;
import io.tidemark.crypto.SecretBytes;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reads the keysets that {@link NewKeys} has made, in Tink's JSON form. The repository format allows only one kind of key, so reading needs neither Tink nor protobuf, whose
 * 200 classes each command would load. It refuses other streaming keys, keys that are disabled, and other prefixes.
 */
final class TinkKeyset {
    // A constant, because each constructor reference in the code would make its own class when it first runs, and
    // archive-push has to start quickly.
    private static final StrictJson.Fault FAULT = MalformedKeyset::new;

    /** Enough for a new key on every day of 50 years, and few enough to limit what a forged file can cost. */
    static final int MAX_KEYS = 20_000;

    private static final String TYPE = "type.googleapis.com/google.crypto.tink.AesGcmHkdfStreamingKey";

    /** What comes before the key in protobuf's message: segments of 65536 bytes, 32 derived bytes, SHA-256, and the key's length. */
    private static final byte[] BEFORE_THE_KEY = HexFormat.of().parseHex("120808808004102018031a20");

    private static final int KEY_BYTES = 32;

    /** Whether a key seals new objects, or only opens old ones. */
    enum Use {
        PRIMARY,
        OPENS_ONLY
    }

    /** A key with its id in Tink. The keyset that is made from it closes {@code material}. */
    record Entry(long id, SecretBytes material, Use use) {}

    private TinkKeyset() {}

    static SealingKeyset parse(byte[] json) {
        JsonObject keyset = StrictJson.object(json, FAULT);
        StrictJson.requireOnly(keyset, Set.of("primaryKeyId", "key"), FAULT);
        long primary = StrictJson.integer(keyset, "primaryKeyId", 0, 0xFFFFFFFFL, FAULT);
        List<JsonElement> keys = StrictJson.array(keyset, "key", FAULT);
        if (keys.size() > MAX_KEYS) {
            throw new MalformedKeyset("keyset of " + keys.size() + " keys, more than " + MAX_KEYS);
        }
        Map<Long, Entry> entries = new LinkedHashMap<>();
        try {
            for (JsonElement element : keys) {
                JsonObject key = StrictJson.asObject(element, FAULT);
                long id = StrictJson.integer(key, "keyId", 0, 0xFFFFFFFFL, FAULT);
                if (entries.containsKey(id)) {
                    throw new MalformedKeyset("two keys have the same id");
                }
                entries.put(id, new Entry(id, material(id, key), id == primary ? Use.PRIMARY : Use.OPENS_ONLY));
            }
            if (!entries.containsKey(primary)) {
                throw new MalformedKeyset("keyset without its primary key " + primary);
            }
        } catch (MalformedKeyset refused) {
            entries.values().forEach(entry -> entry.material().close());
            throw refused;
        }
        return new SealingKeyset(SecretBytes.copyOf(json), List.copyOf(entries.values()));
    }

    private static SecretBytes material(long id, JsonObject key) {
        StrictJson.requireOnly(key, Set.of("keyData", "status", "keyId", "outputPrefixType"), FAULT);
        JsonObject data = StrictJson.object(key, "keyData", FAULT);
        StrictJson.requireOnly(data, Set.of("typeUrl", "value", "keyMaterialType"), FAULT);
        if (!StrictJson.string(data, "keyMaterialType", FAULT).equals("SYMMETRIC")) {
            throw new MalformedKeyset("a key's material is not SYMMETRIC");
        }
        if (!StrictJson.string(key, "outputPrefixType", FAULT).equals("RAW")) {
            throw new MalformedKeyset("a key's output prefix is not RAW");
        }
        if (!StrictJson.string(key, "status", FAULT).equals("ENABLED")) {
            throw new MalformedKeyset("key " + id + " is not ENABLED");
        }
        byte[] message = decoded(StrictJson.string(data, "value", FAULT));
        byte[] raw = Arrays.copyOfRange(message, Math.min(message.length, BEFORE_THE_KEY.length), message.length);
        try {
            if (!StrictJson.string(data, "typeUrl", FAULT).equals(TYPE)
                    || raw.length != KEY_BYTES
                    || Arrays.mismatch(message, BEFORE_THE_KEY) != BEFORE_THE_KEY.length) {
                throw new MalformedKeyset(
                        "key " + id
                                + " is not AesGcmHkdfStreaming with a 32-byte key, derived 32 bytes, SHA-256, segments of 65536");
            }
            return SecretBytes.copyOf(raw);
        } finally {
            Arrays.fill(message, (byte) 0);
            Arrays.fill(raw, (byte) 0);
        }
    }

    @SuppressWarnings("UnusedException") // the JDK's exception quotes a character of the key
    private static byte[] decoded(String value) {
        try {
            return Base64.getDecoder().decode(value);
        } catch (IllegalArgumentException e) {
            throw new MalformedKeyset("a key's value is not Base64");
        }
    }
}
