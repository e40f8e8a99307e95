package io.tidemark.pipeline.backup.source;

import io.tidemark.pipeline.backup.run.Evidence;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the content of the few files that our manifest's header needs: {@code backup_label} and {@code tablespace_map}, which
 * are in the header instead of among the entries, and the control file. For one thread at a time.
 */
final class HeaderFiles {
    static final FilePath CONTROL = FilePath.of(PgControl.PATH);
    static final FilePath TABLESPACES = FilePath.of("pg_tblspc");
    static final FilePath BACKUP_LABEL = FilePath.of("backup_label");
    static final FilePath TABLESPACE_MAP = FilePath.of("tablespace_map");

    /** The map has one line of up to 1 KiB for each tablespace. */
    private static final int MAX_BYTES = 8 << 20;

    private final Map<FilePath, ByteArrayOutputStream> files = new HashMap<>();

    /** Whether the file's content goes into the manifest's header, and not among the entries. */
    static boolean isForHeader(FilePath path) {
        return path.equals(BACKUP_LABEL) || path.equals(TABLESPACE_MAP);
    }

    /** @throws IntegrityFailed if the file is impossibly long, or comes a second time */
    void begin(FilePath path, long size) {
        if (size > MAX_BYTES) {
            throw new IntegrityFailed("the server sends a " + path + " of " + size + " bytes");
        }
        if (files.put(path, new ByteArrayOutputStream()) != null) {
            throw new IntegrityFailed("the server sends " + path + " twice");
        }
    }

    /** @param content lent */
    void add(FilePath path, ByteBuffer content) {
        byte[] copy = new byte[content.remaining()];
        content.get(copy);
        bytesOf(path).writeBytes(copy);
    }

    /**
     * Keeps a whole file.
     *
     * @param content lent
     */
    void keep(FilePath path, ByteBuffer content) {
        begin(path, content.remaining());
        add(path, content);
    }

    /**
     * Returns the oids of the tablespaces in a {@code tablespace_map}. Each line begins with an oid; a backslash precedes line
     * breaks in paths. Source: PostgreSQL 17, do_pg_backup_start (src/backend/access/transam/xlog.c).
     */
    static TreeSet<Long> tablespaces(String map) {
        TreeSet<Long> oids = new TreeSet<>();
        int start = 0;
        for (int at = 0; at < map.length(); at++) {
            if (map.charAt(at) == '\\') {
                at++;
            } else if (map.charAt(at) == '\n') {
                oids.add(Long.parseLong(map.substring(start, map.indexOf(' ', start))));
                start = at + 1;
            }
        }
        return oids;
    }

    /** Returns size and checksum of a file that belongs into the header; empty for all other files. */
    Optional<Evidence.Sent> sent(FilePath path) {
        if (!isForHeader(path) || !files.containsKey(path)) {
            return Optional.empty();
        }
        byte[] bytes = bytesOf(path).toByteArray();
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, bytes.length);
        return Optional.of(new Evidence.Sent(bytes.length, (int) crc.getValue()));
    }

    /** @throws IntegrityFailed if the server sent none */
    String backupLabel() {
        String label = text(BACKUP_LABEL);
        if (label == null) {
            throw new IntegrityFailed("the server sent no backup_label");
        }
        return label;
    }

    @Nullable
    String tablespaceMap() {
        return text(TABLESPACE_MAP);
    }

    /** @throws IntegrityFailed if the server sent none, or a damaged one */
    PgControl control() {
        if (!files.containsKey(CONTROL)) {
            throw new IntegrityFailed("the server sent no " + CONTROL);
        }
        return PgControl.parse(ByteBuffer.wrap(bytesOf(CONTROL).toByteArray()), "the server's " + CONTROL);
    }

    private @Nullable String text(FilePath path) {
        if (!files.containsKey(path)) {
            return null;
        }
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytesOf(path).toByteArray()))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new IntegrityFailed(
                    "the server's " + path + " is not in UTF-8",
                    "a tablespace whose path is not in UTF-8 cannot be backed up",
                    e);
        }
    }

    private ByteArrayOutputStream bytesOf(FilePath path) {
        ByteArrayOutputStream bytes = files.get(path);
        if (bytes == null) {
            throw new IllegalStateException(path + " was not begun");
        }
        return bytes;
    }
}
