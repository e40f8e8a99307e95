package io.tidemark.kmip.text;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Cuts a PEM file into its blocks, which Java and BouncyCastle then read one by one. Given the whole file, their readers drop a
 * block in silence if anything stands before it in its line, such as a byte order mark or the end of another block.
 *
 * <p>Source: RFC 7468; RFC 1421 for the headers of keys that old versions of OpenSSL have encrypted.
 */
public final class PemText {
    /** A whole block, a comment, or the marker of a block that is not whole. Zeros between its dashes are UTF-16 without a mark. */
    private static final Pattern PART = Pattern.compile(
            "-----BEGIN (?<label>[^-\r\n]+)-----\\s*+(?<headers>(?:[\\w-]+:.*\\s*+){0,8})(?<body>[A-Za-z0-9+/=\\s]*+)-----END \\k<label>-----"
                    + "|^[ \t\ufeff]*#.*"
                    + "|(?<damaged>-----BEGIN |(?:-\\x00){4}|\\b(?:BEGIN|END) [A-Z0-9 ]{0,20}(?:CERTIFICATE|PRIVATE KEY))",
            Pattern.MULTILINE);

    private PemText() {}

    /**
     * @param headers whole lines
     * @param content decoded; lent
     * @param line on which the block begins, counted from 1
     */
    @SuppressWarnings("ArrayRecordComponent")
    public record Block(String label, String headers, byte[] content, int line) {
        public boolean isCertificate() {
            return label.matches("(X509 |TRUSTED )?CERTIFICATE");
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
            return "-----BEGIN " + label + "-----\n" + headers
                    + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content)
                    + "\n-----END " + label + "-----\n";
        }
    }

    /**
     * Returns all blocks in their order; none if the content is not PEM.
     *
     * @param content lent
     * @throws UnusableFile if a block is damaged. It is never skipped
     */
    @SuppressWarnings("UnusedException") // the JDK's exception quotes a character that may belong to a key
    public static List<Block> blocks(byte[] content) throws UnusableFile {
        String text = SavedText.of(content);
        List<Block> blocks = new ArrayList<>();
        int line = 1;
        int counted = 0;
        for (Matcher part = PART.matcher(text); part.find(); counted = part.start()) {
            line += (int) text.substring(counted, part.start())
                    .chars()
                    .filter(c -> c == '\n')
                    .count();
            if (part.group("damaged") != null) {
                throw damaged(line);
            }
            if (part.group("label") != null) {
                try {
                    byte[] decoded =
                            Base64.getDecoder().decode(part.group("body").replaceAll("\\s+", ""));
                    String headers = part.group("headers").replaceAll("\\s*\\R\\s*", "\n");
                    blocks.add(new Block(part.group("label"), headers, decoded, line));
                } catch (IllegalArgumentException e) {
                    throw damaged(line);
                }
            }
        }
        return blocks;
    }

    private static UnusableFile damaged(int line) {
        return new UnusableFile(
                "the PEM block at line " + line + " is truncated, or has a character that does not belong there",
                "copy the block again, with its first and its last line, and save the file as UTF-8");
    }
}
