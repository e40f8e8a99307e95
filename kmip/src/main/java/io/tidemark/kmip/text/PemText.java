package io.tidemark.kmip.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * Finds the blocks of a PEM file. It accepts files as people and tools save them: with a byte order mark, in UTF-16, with line
 * ends of Windows, with text between the blocks, or with two files joined without a newline. A damaged block is an error that
 * names its line. It is never skipped.
 *
 * <p>Source: RFC 7468; RFC 1421 for the headers of keys that old versions of OpenSSL have encrypted.
 */
public final class PemText {
    private static final String BEGIN = "-----BEGIN ";
    private static final String END = "-----END ";
    private static final String DASHES = "-----";

    private final String text;
    private final List<Block> blocks = new ArrayList<>();

    public static final class Block {
        private final String label;
        private final String headers;
        private final byte[] content;
        private final int line;

        private Block(String label, String headers, byte[] content, int line) {
            this.label = label;
            this.headers = headers;
            this.content = content;
            this.line = line;
        }

        /** Returns the decoded content, which is lent; empty if the block is neither a certificate nor a key. */
        public byte[] content() {
            return content;
        }

        /** Returns the number of the line on which the block begins, counted from 1. */
        public int line() {
            return line;
        }

        public boolean isCertificate() {
            return label.equals("CERTIFICATE")
                    || label.equals("X509 CERTIFICATE")
                    || label.equals("TRUSTED CERTIFICATE");
        }

        /** Returns whether the block is a bundle of certificates, as Windows exports it ({@code .p7b}). */
        public boolean isBundle() {
            return label.equals("PKCS7") || label.equals("CMS");
        }

        public boolean isPrivateKey() {
            return label.endsWith("PRIVATE KEY");
        }

        /** Returns the block in the form that strict readers accept. */
        public String tidy() {
            return BEGIN + label + DASHES + "\n" + headers + (headers.isEmpty() ? "" : "\n")
                    + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content)
                    + "\n" + END + label + DASHES + "\n";
        }

        /** Never shows the content. */
        @Override
        public String toString() {
            return "block of line " + line;
        }
    }

    private PemText(String text) {
        this.text = text;
    }

    /**
     * Returns all blocks in their order; none if the content is not PEM.
     *
     * @param content lent
     */
    public static List<Block> blocks(byte[] content) throws UnusableFile {
        Charset charset = SecretText.charset(content);
        // All characters that matter are ASCII. The text around the blocks may have any encoding.
        PemText pem = new PemText(new String(content, charset.equals(UTF_8) ? ISO_8859_1 : charset));
        pem.read();
        return pem.blocks;
    }

    private void read() throws UnusableFile {
        int at = 0;
        for (int begin = nextBegin(at); begin >= 0; begin = nextBegin(at)) {
            requireNoLostMarker(at, begin);
            at = block(begin);
        }
        requireNoLostMarker(at, text.length());
    }

    /** Skips blocks in lines that begin with a hash: people disable blocks in this way. */
    private int nextBegin(int from) {
        int begin = text.indexOf(BEGIN, from);
        while (begin >= 0 && isComment(begin)) {
            begin = text.indexOf(BEGIN, begin + 1);
        }
        return begin;
    }

    private boolean isComment(int at) {
        int start = text.lastIndexOf('\n', at) + 1;
        return text.substring(start, at).stripLeading().startsWith("#");
    }

    /** Reads the block that begins there, and returns the position after it. */
    private int block(int begin) throws UnusableFile {
        int labelStart = begin + BEGIN.length();
        int labelEnd = text.indexOf(DASHES, labelStart);
        int next = text.indexOf(BEGIN, labelStart);
        int end = labelEnd < 0 ? -1 : text.indexOf(END, labelEnd + DASHES.length());
        if (end < 0
                || next >= 0 && next < end
                || text.substring(labelStart, labelEnd).indexOf('\n') >= 0) {
            throw unreadable(begin, "it has no end; is the file truncated?");
        }
        String label = text.substring(labelStart, labelEnd);
        if (!text.startsWith(label + DASHES, end + END.length())) {
            throw unreadable(begin, "the line that ends it, line " + line(end) + ", is of another kind or truncated");
        }
        int bodyStart = bodyStart(labelEnd + DASHES.length(), end);
        Block block = new Block(label, headers(labelEnd + DASHES.length(), bodyStart), new byte[0], line(begin));
        blocks.add(
                block.isCertificate() || block.isBundle() || block.label.endsWith("KEY")
                        ? new Block(label, block.headers, decoded(begin, bodyStart, end), block.line)
                        : block);
        return end + END.length() + label.length() + DASHES.length();
    }

    /** Returns the position after the headers, which are lines with a colon. */
    private int bodyStart(int from, int end) {
        int colon = text.lastIndexOf(':', end - 1);
        int line = colon < from ? -1 : text.indexOf('\n', colon);
        return line < 0 || line > end ? from : line + 1;
    }

    private String headers(int from, int bodyStart) {
        StringBuilder headers = new StringBuilder();
        text.substring(from, bodyStart)
                .lines()
                .map(String::strip)
                .filter(header -> !header.isEmpty())
                .forEach(header -> headers.append(header).append('\n'));
        return headers.toString();
    }

    @SuppressWarnings("UnusedException") // the JDK's exception quotes a character that may belong to a key
    private byte[] decoded(int begin, int from, int end) throws UnusableFile {
        StringBuilder digits = new StringBuilder(end - from);
        for (int i = from; i < end; i++) {
            char character = text.charAt(i);
            if (character <= ' ') {
                continue;
            }
            if (!isDigit(character)) {
                throw unreadable(begin, "line " + line(i) + " has a character that does not belong there");
            }
            digits.append(character);
        }
        try {
            return Base64.getDecoder().decode(digits.toString());
        } catch (IllegalArgumentException e) {
            throw unreadable(begin, "a part of it is missing");
        }
    }

    private static boolean isDigit(char character) {
        return character >= 'a' && character <= 'z'
                || character >= 'A' && character <= 'Z'
                || character >= '0' && character <= '9'
                || character == '+'
                || character == '/'
                || character == '=';
    }

    /**
     * Refuses a line that begins or ends a block but is damaged, for example because a word processor replaced its hyphens.
     * Otherwise the block would be missed.
     */
    private void requireNoLostMarker(int from, int to) throws UnusableFile {
        String between = text.substring(from, to);
        for (String word : List.of("BEGIN ", "END ")) {
            for (int at = between.indexOf(word); at >= 0; at = between.indexOf(word, at + 1)) {
                int lineEnd = between.indexOf('\n', at);
                String rest = between.substring(at, lineEnd < 0 ? between.length() : lineEnd);
                boolean marker = rest.contains("CERTIFICATE") || rest.contains("PRIVATE KEY");
                if (marker && !isComment(from + at)) {
                    throw new UnusableFile(
                            "line " + line(from + at)
                                    + " of its PEM text is damaged: a line that begins or ends a block needs five hyphens on each side, "
                                    + "and both lines must be there",
                            "copy the block again, with its first and its last line");
                }
            }
        }
    }

    private UnusableFile unreadable(int begin, String why) {
        return new UnusableFile(
                "block " + (blocks.size() + 1) + " of its PEM text cannot be read: it begins on line " + line(begin)
                        + ", and " + why,
                "write the file again with openssl, or copy the block again, with its first and its last line");
    }

    private int line(int at) {
        return 1 + (int) text.substring(0, at).chars().filter(c -> c == '\n').count();
    }
}
