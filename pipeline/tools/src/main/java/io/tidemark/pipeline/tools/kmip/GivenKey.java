package io.tidemark.pipeline.tools.kmip;

import io.tidemark.crypto.KeyAccess;
import io.tidemark.crypto.MalformedKey;
import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.keyset.CheckValue;
import io.tidemark.crypto.keyset.KeyFile;
import io.tidemark.kmip.KeyMaterial;
import io.tidemark.pipeline.base.config.PrivateFile;
import io.tidemark.pipeline.base.failure.KeysFailed;
import java.nio.file.Path;
import java.util.Arrays;

/** Reads a key from the user's file in the same way as a key provider does. */
public final class GivenKey {
    private static final int MOST_BYTES = 4096;

    private GivenKey() {}

    /** Returns whether {@link KeyFile#OF_DIGITS} applies to the file. Blocks. */
    public static boolean isOfDigits(Path file) {
        KeyMaterial key = read(file);
        byte[] raw = key.insecureCopy();
        try (SecretBytes copy = SecretBytes.copyOf(raw)) {
            return KeyFile.isOfDigits(copy);
        } finally {
            Arrays.fill(raw, (byte) 0);
            key.close();
        }
    }

    /** Returns the key, which the caller closes. Refuses a file that other users can read. Blocks. */
    static KeyMaterial read(Path file) {
        byte[] content = PrivateFile.read("key file", file, MOST_BYTES);
        try (SecretBytes key = KeyFile.parsePrincipalKey(content)) {
            byte[] raw = key.copy(KeyAccess.insecure());
            try {
                return KeyMaterial.copyOf(raw);
            } finally {
                Arrays.fill(raw, (byte) 0);
            }
        } catch (MalformedKey malformed) {
            throw new KeysFailed(
                    "key file " + file + " has neither 16 nor 32 bytes, nor their hex or base64 text: "
                            + malformed.getMessage(),
                    malformed);
        } finally {
            Arrays.fill(content, (byte) 0);
        }
    }

    static CheckValue checkValue(KeyMaterial key) {
        byte[] copy = key.insecureCopy();
        try {
            return CheckValue.of(copy);
        } finally {
            Arrays.fill(copy, (byte) 0);
        }
    }
}
