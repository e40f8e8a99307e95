package io.tidemark.pipeline.maintenance.keyset;

import io.tidemark.pipeline.base.failure.UsageError;
import java.util.Locale;

/**
 * Checks a passphrase that somebody will later type from paper. A character that is invisible on paper would make the recovery
 * key useless, so no key is made with such a passphrase.
 */
final class PaperPassphrase {
    private PaperPassphrase() {}

    /** @param passphrase lent. Errors describe the character and its position, but never quote the passphrase */
    static void require(char[] passphrase) {
        for (int i = 0; i < passphrase.length; i++) {
            char one = passphrase[i];
            boolean atEdge = i == 0 || i == passphrase.length - 1;
            if (one == ' ' ? atEdge : isInvisible(one)) {
                throw new UsageError(
                        "the passphrase has a character at position " + (i + 1) + " of " + passphrase.length
                                + " that is invisible on paper: " + name(one),
                        "remove it: somebody who types the passphrase from paper would leave it out, and could not decrypt the key");
            }
        }
    }

    private static boolean isInvisible(char one) {
        return switch (Character.getType(one)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SPACE_SEPARATOR,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR -> one != ' ';
            default -> false;
        };
    }

    private static String name(char one) {
        return one == ' '
                ? "a leading or trailing space"
                : String.format(Locale.ROOT, "%s (U+%04X)", Character.getName(one), (int) one);
    }
}
