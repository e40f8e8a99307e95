package io.tidemark.pipeline.keys.vault;

import io.tidemark.kmip.text.SecretText;
import io.tidemark.kmip.text.UnusableFile;
import io.tidemark.pipeline.base.config.PrivateFile;
import io.tidemark.pipeline.base.failure.KeysFailed;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Reads the token: the first word of a file that other users cannot read. pg_tde reads it in the same way. */
final class VaultToken {
    private static final int MOST_BYTES = 16_384;

    private VaultToken() {}

    /**
     * Reads the file again. Blocks. The caller owns the token and overwrites it after use.
     *
     * @param dataDirectory of the PostgreSQL server that owns the file; null for a file of Tidemark's own
     */
    static byte[] read(Path file, @Nullable Path dataDirectory) {
        byte[] content;
        try {
            content = PrivateFile.read("token file", file, MOST_BYTES, dataDirectory);
        } catch (KeysFailed failure) {
            // The failure of the token file says nothing about the key, so its reason is not passed on.
            throw new KeysFailed(String.valueOf(failure.getMessage()), failure);
        }
        char[] line = new char[0];
        try {
            line = SecretText.firstLine(content);
            int start = 0;
            while (start < line.length && isBlank(line[start])) {
                start++;
            }
            int end = start;
            while (end < line.length && !isBlank(line[end])) {
                if (line[end] < ' ' || line[end] >= 0x7f) {
                    throw refused(file, "holds a token with a character that no header can have");
                }
                end++;
            }
            if (end == start) {
                throw refused(file, "holds no token");
            }
            byte[] token = new byte[end - start];
            for (int i = 0; i < token.length; i++) {
                token[i] = (byte) line[start + i];
            }
            return token;
        } catch (UnusableFile noText) {
            throw new KeysFailed("token file " + file + ": " + noText.getMessage(), noText.hint(), noText);
        } finally {
            Arrays.fill(content, (byte) 0);
            Arrays.fill(line, '\0');
        }
    }

    private static boolean isBlank(char one) {
        return one == ' ' || one == '\t';
    }

    private static KeysFailed refused(Path file, String what) {
        return new KeysFailed("token file " + file + " " + what);
    }
}
