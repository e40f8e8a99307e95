package io.tidemark.pipeline.base.config.reading;

import io.tidemark.pipeline.base.failure.UsageError;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * Reads a text that is not entirely in UTF-8. UTF-16 is read (Windows calls it "Unicode"), and so are comments in an old
 * encoding. A value in an old encoding is refused, because nobody knows which one it is.
 */
public final class ForeignEncoding {
    private ForeignEncoding() {}

    /** @throws UsageError that names the first line which cannot be read */
    static String read(Path file, byte[] bytes) {
        if (isUtf16(bytes)) {
            return decoded(StandardCharsets.UTF_16, ByteBuffer.wrap(bytes))
                    .orElseThrow(() -> new UsageError("configuration file " + file + " is neither UTF-8 nor UTF-16"));
        }
        return lines(bytes, (line, number) -> line(line, file, number));
    }

    /**
     * Returns the text of a file that belongs to another program, without its byte order mark. Nothing is refused: the file is
     * read as UTF-16 if it has the mark for it, otherwise line by line as UTF-8 or Latin-1.
     */
    public static String anybodys(byte[] bytes) {
        String text = isUtf16(bytes)
                ? new String(bytes, StandardCharsets.UTF_16)
                : lines(
                        bytes,
                        (line, number) -> decoded(StandardCharsets.UTF_8, line.slice())
                                .orElseGet(() ->
                                        StandardCharsets.ISO_8859_1.decode(line).toString()));
        return text.startsWith("\ufeff") ? text.substring(1) : text;
    }

    /** Returns the bytes for the new text of a configuration file, with the byte order mark and the encoding of its old bytes. */
    public static byte[] encodedLike(byte[] old, String text) {
        if (isUtf16(old)) {
            return ("\ufeff" + text)
                    .getBytes(old[0] == (byte) 0xff ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_16BE);
        }
        Set<String> oldComments = new HashSet<>();
        String before = lines(
                old,
                (line, number) -> decoded(StandardCharsets.UTF_8, line.slice()).orElseGet(() -> {
                    String foreign = StandardCharsets.ISO_8859_1.decode(line).toString();
                    oldComments.add(commentOf(foreign));
                    return foreign;
                }));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (String line : ((before.startsWith("\ufeff") ? "\ufeff" : "") + text).split("(?<=\n)", -1)) {
            // A value in an old encoding would be refused.
            boolean isForeign = oldComments.contains(commentOf(line))
                    && withoutComment(line).chars().allMatch(c -> c <= 0x7f);
            bytes.writeBytes(line.getBytes(isForeign ? StandardCharsets.ISO_8859_1 : StandardCharsets.UTF_8));
        }
        return bytes.toByteArray();
    }

    private static String commentOf(String line) {
        return line.substring(withoutComment(line).length()).strip();
    }

    private static String lines(byte[] bytes, BiFunction<ByteBuffer, Integer, String> decoder) {
        StringBuilder text = new StringBuilder();
        int number = 1;
        int start = 0;
        for (int i = 0; i <= bytes.length; i++) {
            if (i == bytes.length || bytes[i] == '\n') {
                ByteBuffer line = ByteBuffer.wrap(bytes, start, Math.min(i + 1, bytes.length) - start);
                text.append(decoder.apply(line, number));
                start = i + 1;
                number++;
            }
        }
        return text.toString();
    }

    /** Returns whether the file begins with the byte order mark of UTF-16. */
    public static boolean isUtf16(byte[] bytes) {
        return bytes.length > 1
                && (bytes[0] == (byte) 0xff && bytes[1] == (byte) 0xfe
                        || bytes[0] == (byte) 0xfe && bytes[1] == (byte) 0xff);
    }

    private static String line(ByteBuffer bytes, Path file, int number) {
        return decoded(StandardCharsets.UTF_8, bytes.slice()).orElseGet(() -> {
            String line = StandardCharsets.ISO_8859_1.decode(bytes).toString();
            String value = withoutComment(line);
            if (value.chars().anyMatch(c -> c > 0x7f)) {
                throw new UsageError(
                        "configuration file " + file + " is not UTF-8 in line " + number,
                        "save it as UTF-8, or: iconv -f LATIN1 -t UTF-8 " + file);
            }
            return line;
        });
    }

    private static Optional<String> decoded(Charset charset, ByteBuffer bytes) {
        try {
            return Optional.of(charset.newDecoder().decode(bytes).toString());
        } catch (CharacterCodingException e) {
            return Optional.empty();
        }
    }

    /**
     * Returns the line up to its comment. A comment begins with a {@code #} that is at the start or after a blank, and not in
     * quotes.
     */
    static String withoutComment(String line) {
        char quote = 0;
        for (int i = 0; i < line.length(); i++) {
            char c = line.charAt(i);
            boolean begins = i == 0 || line.charAt(i - 1) == ' ' || line.charAt(i - 1) == '\t';
            if (quote == 0 && c == '#' && begins) {
                return line.substring(0, i);
            }
            if (quote == 0 && (c == '"' || c == '\'') && (begins || "[{,:".indexOf(line.charAt(i - 1)) >= 0)) {
                quote = c;
            } else if (c == quote) {
                quote = 0;
            }
        }
        return line;
    }
}
