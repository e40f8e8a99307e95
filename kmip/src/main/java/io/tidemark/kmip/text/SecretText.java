package io.tidemark.kmip.text;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CodingErrorAction;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a password, a token or a passphrase from the content of a file, without making a string of it. Line ends, byte order
 * marks and blank lines do not belong to the secret.
 */
public final class SecretText {
    private static final Pattern LINE = Pattern.compile("\ufeff*+([^\r\n]*+)(?:\r\n?|\n|\\z)");

    private SecretText() {}

    /**
     * Returns all lines that are not blank. The caller overwrites each of them after use.
     *
     * @param content lent
     * @throws UnusableFile if a line is not text
     */
    public static List<char[]> lines(byte[] content) throws UnusableFile {
        CharBuffer text = CharBuffer.allocate(content.length);
        // A bad byte becomes a zero, because U+FFFD itself may be a part of an old passphrase.
        SavedText.charset(content)
                .newDecoder()
                .onMalformedInput(CodingErrorAction.REPLACE)
                .replaceWith("\0")
                .decode(ByteBuffer.wrap(content), text, /* endOfInput= */ true);
        try {
            List<char[]> lines = new ArrayList<>();
            Matcher line = LINE.matcher(text.flip());
            for (int number = 1; line.find(); number++) {
                CharBuffer found = text.subSequence(line.start(1), line.end(1));
                if (found.chars().anyMatch(c -> c == 0)) {
                    lines.forEach(earlier -> Arrays.fill(earlier, '\0'));
                    throw new UnusableFile(
                            "line " + number + " is not text in UTF-8", "save it as UTF-8; is it the right file?");
                }
                if (!found.chars().allMatch(Character::isWhitespace)) {
                    lines.add(Arrays.copyOfRange(text.array(), line.start(1), line.end(1)));
                }
            }
            return lines;
        } finally {
            Arrays.fill(text.array(), '\0');
        }
    }

    /** Returns the first line that is not blank; empty if there is none. The caller overwrites it after use. */
    public static char[] firstLine(byte[] content) throws UnusableFile {
        List<char[]> lines = lines(content);
        lines.stream().skip(1).forEach(line -> Arrays.fill(line, '\0'));
        return lines.isEmpty() ? new char[0] : lines.get(0);
    }
}
