package io.tidemark.pipeline.repository.catalog.manifest;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Footer;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Kind;
import io.tidemark.pipeline.repository.stage.DigestStage;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Splits the bytes of a manifest into lines and parses them. Each line is checked against the lines before it, and the footer
 * against all. Holds one line in memory. The manifest is complete only after {@link #end} has returned. For one thread.
 */
final class ManifestParser {
    /** The largest line that docs/FORMAT.md allows. */
    static final int MAX_LINE_BYTES = 64 << 20;

    private static final int FIRST_LINE_BYTES = 8192;

    private final String manifest;
    private final ManifestChecks checks = new ManifestChecks();
    private final MessageDigest digest = DigestStage.newSha256();
    private byte[] line = new byte[FIRST_LINE_BYTES];
    private int length;
    private long number = 1;

    /** @param manifest its name in messages: location and label */
    ManifestParser(String manifest) {
        this.manifest = manifest;
    }

    /** Does the same, but stops after the first line that is answered with false. */
    void feedWhile(ByteBuffer bytes, Predicate<ManifestLine> lines) {
        boolean wanted = true;
        while (wanted && bytes.hasRemaining()) {
            int newline = newlineIn(bytes);
            int end = newline < 0 ? bytes.limit() : newline;
            append(bytes, end - bytes.position());
            if (newline >= 0) {
                bytes.get();
                wanted = lines.test(parsed());
                length = 0;
                number++;
            }
        }
    }

    /** @throws IntegrityFailed if the footer is missing, or something follows it */
    void end() {
        if (length > 0) {
            throw failed("the last line has no end", null);
        }
        if (!checks.isComplete()) {
            throw failed("the footer is missing", null);
        }
    }

    private ManifestLine parsed() {
        try {
            ManifestLine parsed = ManifestLineReader.read(line, length);
            if (parsed.kind() == Kind.FOOTER) {
                requireDigest((Footer) parsed);
            }
            checks.accept(parsed);
            digest.update(line, 0, length);
            digest.update((byte) '\n');
            return parsed;
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw failed(String.valueOf(e.getMessage()), e);
        }
    }

    private void requireDigest(Footer footer) {
        String found = HexFormat.of().formatHex(digest.digest());
        if (!found.equals(footer.sha256())) {
            throw new IllegalArgumentException(
                    "the lines before have SHA-256 " + found + ", the footer says " + footer.sha256());
        }
    }

    private void append(ByteBuffer bytes, int count) {
        if (count > MAX_LINE_BYTES - length) {
            throw failed("more than " + MAX_LINE_BYTES + " bytes", null);
        }
        if (length + count > line.length) {
            line = Arrays.copyOf(line, Math.min(MAX_LINE_BYTES, Math.max(length + count, line.length * 2)));
        }
        bytes.get(line, length, count);
        length += count;
    }

    private static int newlineIn(ByteBuffer bytes) {
        for (int i = bytes.position(); i < bytes.limit(); i++) {
            if (bytes.get(i) == '\n') {
                return i;
            }
        }
        return -1;
    }

    private IntegrityFailed failed(String what, @Nullable Throwable cause) {
        return new IntegrityFailed("manifest " + manifest + ", line " + number + ": " + what, cause);
    }
}
