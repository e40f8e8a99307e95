package io.tidemark.pipeline.repository.catalog.manifest;

import io.tidemark.pipeline.repository.stage.DigestStage;
import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * Makes the lines of a manifest in order, with the same checks as the reader, and the footer. For one thread and one manifest.
 */
public final class ManifestWriter {
    private final ManifestChecks checks = new ManifestChecks();
    private final MessageDigest digest = DigestStage.newSha256();

    /**
     * Returns the bytes of the line.
     *
     * @throws IllegalArgumentException if the line may not come here
     */
    public byte[] line(ManifestLine line) {
        checks.accept(line);
        byte[] bytes = ManifestLineWriter.write(line);
        digest.update(bytes);
        return bytes;
    }

    /**
     * Reads an entry's line that {@link ManifestLineWriter} wrote.
     *
     * @throws IllegalArgumentException if a reader would refuse it
     */
    public static ManifestLine.Entry read(byte[] written) {
        ManifestLine line = ManifestLineReader.read(written, written.length - 1);
        if (!(line instanceof ManifestLine.Entry entry)) {
            throw new IllegalArgumentException("line '" + line.kind() + "' among the entries");
        }
        return entry;
    }

    /**
     * Adds an entry whose line has already been written.
     *
     * @throws IllegalArgumentException if the entry may not come here
     */
    public void entry(ManifestLine.Entry entry, byte[] written) {
        checks.accept(entry);
        digest.update(written);
    }

    /** Returns the last line, with the counts of all others. */
    public ManifestLine.Footer footer() {
        return checks.counted(HexFormat.of().formatHex(digest.digest()));
    }
}
