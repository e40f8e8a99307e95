package io.tidemark.pipeline.postgres.conninfo;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.file.WholeFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads the lines of a file as libpq does. For libpq, lines are bytes that end with a line feed, and comments may have any
 * encoding. So each line is decoded on its own: as UTF-8 or, if that fails, as Latin-1.
 */
final class TextLines {
    private static final int MOST_BYTES = 1 << 20;
    private static final String BYTE_ORDER_MARK = "\ufeff";

    private TextLines() {}

    /**
     * Returns the lines without their line feeds. Other characters before these, such as the carriage return of Windows, stay.
     * Blocks.
     *
     * @param what names the file in errors, for example {@code password file}
     */
    static List<String> of(Path file, String what) {
        byte[] bytes;
        try {
            if (Files.size(file) > MOST_BYTES) {
                throw new UsageError(what + " " + file + " is longer than " + MOST_BYTES + " bytes");
            }
            bytes = WholeFile.SMALL.bytes(file);
        } catch (NoSuchFileException e) {
            throw new UsageError(what + " " + file + " does not exist", e);
        } catch (AccessDeniedException e) {
            throw new UsageError(what + " " + file + " may not be read by this user", e);
        } catch (IOException e) {
            throw new UsageError(what + " " + file + " cannot be read: " + e.getMessage(), e);
        }
        List<String> lines = new ArrayList<>();
        int start = 0;
        for (int i = 0; i <= bytes.length; i++) {
            if (i == bytes.length || bytes[i] == '\n') {
                lines.add(decoded(ByteBuffer.wrap(bytes, start, i - start)));
                start = i + 1;
            }
        }
        Arrays.fill(bytes, (byte) 0);
        return lines;
    }

    private static String decoded(ByteBuffer line) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(line.slice()).toString();
        } catch (CharacterCodingException e) {
            return StandardCharsets.ISO_8859_1.decode(line).toString();
        }
    }

    /** Whether the first line begins with an editor's byte order mark, which libpq takes for a part of that line. */
    static boolean beginWithMark(List<String> lines) {
        return lines.get(0).startsWith(BYTE_ORDER_MARK);
    }

    /** Returns a hint for removing a byte order mark. */
    static String withoutMark(Path file) {
        return "sed -i '1s/^\\xEF\\xBB\\xBF//' " + file;
    }

    /** The same characters as C's {@code isspace}, which libpq uses. */
    static boolean isSpace(char c) {
        return c == ' ' || c >= '\t' && c <= '\r';
    }
}
