package io.tidemark.pipeline.postgres.conninfo;

import io.tidemark.kmip.text.SavedText;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.file.WholeFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * Reads the lines of a file as libpq does. For libpq, lines are bytes that end with a line feed: a byte order mark has no meaning, and
 * comments may have any encoding.
 */
final class TextLines {
    private static final int MOST_BYTES = 1 << 20;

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
        String text = new String(bytes, StandardCharsets.UTF_8);
        Arrays.fill(bytes, (byte) 0);
        return List.of(text.split("\n", -1));
    }

    /** Returns a value that will be used. Our client sends UTF-8, so the server would get other bytes than it gets from libpq. */
    static String decoded(String value, String where) {
        if (value.indexOf(SavedText.REPLACED) >= 0) {
            throw new UsageError(where + ": the value has bytes that are not UTF-8", "use a value in UTF-8");
        }
        return value;
    }

    /** Whether the first line begins with an editor's byte order mark, which libpq takes for a part of that line. */
    static boolean beginWithMark(List<String> lines) {
        return lines.get(0).startsWith(SavedText.MARK);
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
