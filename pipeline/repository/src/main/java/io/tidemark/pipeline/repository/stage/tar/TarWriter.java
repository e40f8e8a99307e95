package io.tidemark.pipeline.repository.stage.tar;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Locale;
import java.util.SortedMap;

/** Writes a small archive of regular files in memory. The same files always give the same bytes. */
public final class TarWriter {
    private static final int BLOCK = TarEntry.HEADER_BYTES;
    private static final int MODE = 0600;

    private TarWriter() {}

    /**
     * @param files by their paths, which have at most 100 bytes each
     * @param modified time of all files, in whole seconds
     */
    public static byte[] write(SortedMap<String, byte[]> files, Instant modified) {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        files.forEach((name, content) -> {
            archive.writeBytes(header(name, content.length, modified.getEpochSecond()));
            archive.writeBytes(content);
            archive.writeBytes(new byte[-content.length & (BLOCK - 1)]);
        });
        archive.writeBytes(new byte[2 * BLOCK]);
        return archive.toByteArray();
    }

    private static byte[] header(String name, int size, long modified) {
        byte[] header = new byte[BLOCK];
        byte[] path = name.getBytes(StandardCharsets.UTF_8);
        if (path.length > 100) {
            throw new IllegalArgumentException("no name for a small archive: '" + name + "'");
        }
        System.arraycopy(path, 0, header, 0, path.length);
        octal(header, 100, 8, MODE);
        octal(header, 108, 8, 0);
        octal(header, 116, 8, 0);
        octal(header, 124, 12, size);
        octal(header, 136, 12, Math.max(0, modified));
        text(header, 148, "        ");
        text(header, 156, "0");
        text(header, 257, "ustar\00000");
        int sum = 0;
        for (byte b : header) {
            sum += b & 0xff;
        }
        octal(header, 148, 7, sum);
        return header;
    }

    /** Writes octal digits, followed by a zero byte. */
    private static void octal(byte[] header, int at, int length, long value) {
        text(header, at, String.format(Locale.ROOT, "%0" + (length - 1) + "o\0", value));
    }

    private static void text(byte[] header, int at, String ascii) {
        byte[] bytes = ascii.getBytes(StandardCharsets.ISO_8859_1);
        System.arraycopy(bytes, 0, header, at, bytes.length);
    }
}
