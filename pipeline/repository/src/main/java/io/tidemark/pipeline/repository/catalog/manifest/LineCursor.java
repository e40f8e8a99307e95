package io.tidemark.pipeline.repository.catalog.manifest;

import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Reads a line of JSON that is spelled exactly as Tidemark writes it: no blanks, no escapes, and the fields in their order. That is
 * many times faster than a parser for all of JSON. At any other spelling it throws {@link Unusual}, and the caller asks such a parser,
 * which also says what is wrong. For one thread and one line.
 */
final class LineCursor {
    /** A number of more digits may not fit into a long. */
    private static final int MOST_DIGITS = 19;

    private final byte[] line;
    private final int end;
    private int at;

    /** The line is spelled in another way, or is wrong. */
    static final class Unusual extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;
    }

    /** @param end length of the line without its newline */
    LineCursor(byte[] line, int end) {
        this.line = line;
        this.end = end;
    }

    /** Moves behind the text, if it comes next. */
    boolean skips(String text) {
        int length = text.length();
        if (length > end - at) {
            return false;
        }
        for (int i = 0; i < length; i++) {
            if (line[at + i] != text.charAt(i)) {
                return false;
            }
        }
        at += length;
        return true;
    }

    /** Moves behind the text, which must come next. */
    void skip(String text) {
        require(skips(text));
    }

    /** Reads the given text, and then a whole number from {@code least} to {@code most}. */
    long numberAfter(String before, long least, long most) {
        skip(before);
        int start = at;
        long number = 0;
        while (at < end && line[at] >= '0' && line[at] <= '9') {
            number = number * 10 + line[at++] - '0';
        }
        int digits = at - start;
        // Nineteen digits that overflow give a negative number.
        require(digits > 0 && digits <= MOST_DIGITS && (digits == 1 || line[start] != '0'));
        require(number >= least && number <= most);
        return number;
    }

    /** Reads the given text, and then a whole number from 0. */
    long numberAfter(String before) {
        return numberAfter(before, 0, Long.MAX_VALUE);
    }

    /** Reads the given text, and then a string of printable ASCII in its quotes. */
    String textAfter(String before) {
        skip(before);
        require(at < end && line[at] == '"');
        int start = ++at;
        while (at < end && line[at] != '"' && line[at] != '\\' && line[at] >= ' ') {
            at++;
        }
        require(at < end && line[at] == '"');
        return new String(line, start, at++ - start, StandardCharsets.ISO_8859_1);
    }

    /** Reads the given text, and then the name of one of the constants. */
    <T> T wordAfter(String before, List<T> words) {
        String text = textAfter(before);
        for (T word : words) {
            if (text.equals(String.valueOf(word))) {
                return word;
            }
        }
        throw new Unusual();
    }

    /** Reads the given text, and then {@code pack,offset,stored length,length]}. */
    ChunkReference chunkAfter(String before) {
        ChunkReference chunk = ManifestLineReader.chunk(
                new long[] {numberAfter(before), numberAfter(","), numberAfter(","), numberAfter(",")});
        skip("]");
        return chunk;
    }

    /** Reads the brace that ends the line. */
    void end() {
        skip("}");
        require(at == end);
    }

    private static void require(boolean usual) {
        if (!usual) {
            throw new Unusual();
        }
    }
}
