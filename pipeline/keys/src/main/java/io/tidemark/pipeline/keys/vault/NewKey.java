package io.tidemark.pipeline.keys.vault;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.tidemark.crypto.KeyAccess;
import io.tidemark.crypto.SecretBytes;
import java.util.Arrays;
import java.util.Base64;

/** Makes the request body for a new key, in the form that pg_tde writes. It has the condition that no such key exists. */
final class NewKey {
    private NewKey() {}

    /** Returns the body for a key, which is lent. The caller owns the body and overwrites it after use. */
    static byte[] json(SecretBytes secret) {
        byte[] key = secret.copy(KeyAccess.insecure());
        byte[] base64 = Base64.getEncoder().encode(key);
        byte[] before = "{\"options\":{\"cas\":0},\"data\":{\"key\":\"".getBytes(US_ASCII);
        byte[] after = "\"}}".getBytes(US_ASCII);
        byte[] json = Arrays.copyOf(before, before.length + base64.length + after.length);
        System.arraycopy(base64, 0, json, before.length, base64.length);
        System.arraycopy(after, 0, json, before.length + base64.length, after.length);
        Arrays.fill(key, (byte) 0);
        Arrays.fill(base64, (byte) 0);
        return json;
    }
}
