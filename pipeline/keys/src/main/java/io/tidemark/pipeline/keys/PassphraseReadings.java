package io.tidemark.pipeline.keys;

import io.tidemark.crypto.MalformedKey;
import io.tidemark.pipeline.base.config.SecretReference;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The passphrases that may have encrypted a recovery key, the most probable one first. A person types the first line of the
 * passphrase file. But earlier versions used the whole file without its last newline. Then a byte order mark, a line end of
 * Windows or a blank line became part of the passphrase, which nobody can see on paper. Such keys must still open, from the old
 * file and from the paper.
 */
final class PassphraseReadings implements AutoCloseable {
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private final List<char[]> readings = new ArrayList<>();

    private PassphraseReadings() {}

    /** Blocks if the passphrase is in a file. */
    static PassphraseReadings of(SecretReference passphrase, Map<String, String> environment) {
        String what = "passphrase of the recovery key";
        PassphraseReadings all = new PassphraseReadings();
        List<char[]> lines = passphrase.lines(what, environment);
        char[] typed = lines.get(0).clone();
        lines.forEach(line -> Arrays.fill(line, '\0'));
        all.add(typed);
        all.addWhole(passphrase.content(what, environment));
        for (String behind : List.of("\r", "\n", " ", "\r\n\r")) {
            all.add(joined("", typed, behind));
        }
        all.add(joined(BYTE_ORDER_MARK, typed, ""));
        all.add(joined(BYTE_ORDER_MARK, typed, "\r"));
        return all;
    }

    /**
     * Returns the result for the first passphrase that fits.
     *
     * @throws MalformedKey the failure of the first passphrase, if none fits
     */
    <T> T first(Function<char[], T> opening) {
        MalformedKey first = null;
        for (char[] reading : readings) {
            try {
                return opening.apply(reading);
            } catch (MalformedKey refused) {
                first = first == null ? refused : first;
            }
        }
        throw first == null ? new IllegalStateException("the passphrase cannot be read") : first;
    }

    private void addWhole(byte[] content) {
        try {
            int end = content.length > 0 && content[content.length - 1] == '\n' ? content.length - 1 : content.length;
            CharBuffer text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(content, 0, end));
            char[] whole = new char[text.remaining()];
            text.get(whole);
            Arrays.fill(text.array(), '\0');
            add(whole);
        } catch (CharacterCodingException neverWasOne) {
            return;
        } finally {
            Arrays.fill(content, (byte) 0);
        }
    }

    private void add(char[] reading) {
        if (reading.length == 0 || readings.stream().anyMatch(known -> Arrays.equals(known, reading))) {
            return;
        }
        readings.add(reading);
    }

    private static char[] joined(String before, char[] typed, String behind) {
        char[] joined = new char[before.length() + typed.length + behind.length()];
        before.getChars(0, before.length(), joined, 0);
        System.arraycopy(typed, 0, joined, before.length(), typed.length);
        behind.getChars(0, behind.length(), joined, before.length() + typed.length);
        return joined;
    }

    @Override
    public void close() {
        readings.forEach(reading -> Arrays.fill(reading, '\0'));
    }
}
