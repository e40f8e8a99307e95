package io.tidemark.pipeline.backup.source;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.backup.run.Evidence;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import io.tidemark.pipeline.repository.stage.DigestStage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.HexFormat;

/**
 * Writes the manifest that a server would send for these files, so that {@code pg_verifybackup} accepts a restored copy. Blocks
 * on the temporary file of the manifest; for one thread at a time.
 *
 * <p>Source: PostgreSQL 17, Backup Manifest Format; src/backend/backup/backup_manifest.c.
 */
final class ServerManifestWriter {
    private static final int FLUSH_BYTES = 1 << 16;
    /** PostgreSQL 17 introduced version 2 of the manifest, which contains the system identifier. */
    private static final int SECOND_VERSION = 17;

    private final ServerManifest into;
    private final MessageDigest digest = DigestStage.newSha256();
    private final ByteArrayOutputStream pending = new ByteArrayOutputStream();
    private String before = "\n";

    ServerManifestWriter(ServerManifest into, OnlineServer server) {
        this.into = into;
        into.writtenHere();
        boolean second = server.postgres() >= SECOND_VERSION;
        add("{ \"PostgreSQL-Backup-Manifest-Version\": " + (second ? 2 : 1) + ",\n"
                + (second ? "\"System-Identifier\": " + server.system() + ",\n" : "") + "\"Files\": [");
    }

    void file(FilePath path, Instant modified, Evidence.Sent content) throws IOException {
        // PostgreSQL prints the bytes in the order in which they lie in memory, the lowest first.
        String checksum = HexFormat.of().toHexDigits(Integer.reverseBytes(content.crc32c()));
        file(
                path,
                modified,
                content.size(),
                ", \"Checksum-Algorithm\": \"CRC32C\", \"Checksum\": \"" + checksum + "\"");
    }

    /** Adds a file without a checksum. {@code pg_verifybackup} then compares only its size. */
    void file(FilePath path, Instant modified, Evidence.Sized content) throws IOException {
        into.allowSizesAlone();
        file(path, modified, content.size(), "");
    }

    private void file(FilePath path, Instant modified, long size, String checksum) throws IOException {
        add(before + "{ " + name(path) + ", \"Size\": " + size + ", \"Last-Modified\": \"" + toSeconds(modified)
                + " GMT\"" + checksum + " }");
        before = ",\n";
        if (pending.size() >= FLUSH_BYTES) {
            flush();
        }
    }

    /** @param start where the WAL begins that a copy needs */
    void end(TimelineId timeline, Lsn start, Lsn stop) throws IOException {
        add("\n],\n\"WAL-Ranges\": [\n{ \"Timeline\": " + timeline.number() + ", \"Start-LSN\": \"" + start
                + "\", \"End-LSN\": \"" + stop + "\" }\n],\n");
        flush();
        String checksum = HexFormat.of().formatHex(digest.digest());
        into.add(ByteBuffer.wrap(
                ("\"Manifest-Checksum\": \"" + checksum + "\"}\n").getBytes(StandardCharsets.US_ASCII)));
    }

    private void add(String text) {
        pending.writeBytes(text.getBytes(StandardCharsets.UTF_8));
    }

    private void flush() throws IOException {
        byte[] bytes = pending.toByteArray();
        pending.reset();
        digest.update(bytes);
        into.add(ByteBuffer.wrap(bytes));
    }

    /** Returns a text such as {@code 2026-11-22 15:00:00}. */
    private static String toSeconds(Instant time) {
        String text = UtcTime.format(time);
        return text.substring(0, text.indexOf('.')).replace('T', ' ');
    }

    private static String name(FilePath path) {
        String escaped = path.toString();
        if (escaped.indexOf('%') < 0 && escaped.indexOf('"') < 0 && escaped.indexOf('\\') < 0) {
            return "\"Path\": \"" + escaped + "\"";
        }
        byte[] raw = path.bytes();
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(raw))
                    .toString();
            if (text.chars().noneMatch(c -> c < ' ' || c == '"' || c == '\\')) {
                return "\"Path\": \"" + text + "\"";
            }
        } catch (CharacterCodingException e) {
            return encoded(raw);
        }
        return encoded(raw);
    }

    private static String encoded(byte[] raw) {
        return "\"Encoded-Path\": \"" + HexFormat.of().formatHex(raw) + "\"";
    }
}
