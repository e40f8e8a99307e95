package io.tidemark.crypto.keyset;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.crypto.MalformedKeyset;
import io.tidemark.crypto.SecretBytes;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The values that the encryption for each recipient authenticates. So a recipient opens only in its own generation and cluster.
 *
 * @param cluster the cluster's uuid
 * @param generation 1 to 99 999 999
 * @param commitment SHA-256 of the keyset's plaintext, 64 lower-case hex digits
 */
public record KeysetContext(String cluster, int generation, String commitment) {
    static final Pattern SHA256 = Pattern.compile("[0-9a-f]{64}");

    public KeysetContext {
        if (generation < 1 || generation > Generation.MAX_NUMBER) {
            throw new IllegalArgumentException("invalid generation number: " + generation);
        }
        if (!SHA256.matcher(commitment).matches()) {
            throw new IllegalArgumentException("not a commitment of 64 lower-case hex digits");
        }
    }

    /** Returns {@code tidemark:1:<cluster>:keys:<generation>:<commitment>} in UTF-8, as a new array. */
    public byte[] associatedData() {
        return String.format(Locale.ROOT, "tidemark:1:%s:keys:%08d:%s", cluster, generation, commitment)
                .getBytes(UTF_8);
    }

    /**
     * Parses a keyset that a recipient has opened, and compares its digest with the commitment. All recipients of a generation
     * must have the same keyset.
     *
     * @param json the unwrapped plaintext, lent
     * @throws MalformedKeyset if the digest differs, or if the text is no keyset
     */
    public SealingKeyset open(SecretBytes json) {
        SealingKeyset keyset = SealingKeyset.parse(json);
        if (!keyset.commitment().equals(commitment)) {
            String found = keyset.commitment();
            keyset.close();
            throw new MalformedKeyset("generation " + generation + " of cluster " + cluster + " commits to keyset "
                    + commitment + ", but a recipient holds " + found);
        }
        return keyset;
    }
}
