package io.tidemark.pipeline.repository.stage;

import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * The digest and the size of a file, which identify its content.
 *
 * @param sha256 64 lower-case hex digits
 */
public record ContentDigest(String sha256, long sizeBytes) {
    private static final Pattern SHA256 = Pattern.compile("[0-9a-f]{64}");

    /** Returns the digest of a file in memory. */
    public static ContentDigest of(byte[] file) {
        return new ContentDigest(
                HexFormat.of().formatHex(DigestStage.newSha256().digest(file)), file.length);
    }

    public ContentDigest {
        if (!SHA256.matcher(sha256).matches()) {
            throw new IllegalArgumentException("expected 64 lower-case hex digits, got \"" + sha256 + "\"");
        }
        if (sizeBytes < 0) {
            throw new IllegalArgumentException("a size of " + sizeBytes);
        }
    }
}
