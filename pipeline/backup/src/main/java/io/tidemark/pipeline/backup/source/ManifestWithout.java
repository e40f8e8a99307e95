package io.tidemark.pipeline.backup.source;

import io.tidemark.pipeline.repository.stage.DigestStage;
import io.tidemark.pipeline.repository.stage.Spill;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * Copies a server's manifest without the excluded files, so that {@code pg_verifybackup} accepts a restored copy. PostgreSQL writes each file
 * on a line of its own, and the checksum of all other lines on the last one. One use. Blocks.
 */
final class ManifestWithout {
    private final Spill.Writer out;
    private final MessageDigest digest = DigestStage.newSha256();
    private long length;

    ManifestWithout(Spill.Writer out) {
        this.out = out;
    }

    /** Says whether the line of a file stays. */
    interface Choice {
        boolean keeps(String json) throws IOException;
    }

    /** Returns the length of the copy. */
    long copy(InputStream manifest, Choice choice) throws IOException {
        // Latin-1 keeps each byte as it is.
        BufferedReader lines = new BufferedReader(new InputStreamReader(manifest, StandardCharsets.ISO_8859_1));
        boolean inFiles = false;
        String before = "";
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            if (inFiles && line.startsWith("{")) {
                String file = line.endsWith(",") ? line.substring(0, line.length() - 1) : line;
                if (choice.keeps(new String(file.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8))) {
                    write(before + file);
                    before = ",\n";
                }
            } else if (line.startsWith("\"Manifest-Checksum\"")) {
                write("\"Manifest-Checksum\": \"" + HexFormat.of().formatHex(digest.digest()) + "\"}\n");
            } else {
                write((inFiles ? "\n" : "") + line + "\n");
                inFiles = line.endsWith("\"Files\": [");
            }
        }
        return length;
    }

    private void write(String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
        digest.update(bytes);
        out.write(bytes, 0, bytes.length);
        length += bytes.length;
    }
}
