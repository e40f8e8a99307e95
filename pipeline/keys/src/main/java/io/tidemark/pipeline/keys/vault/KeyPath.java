package io.tidemark.pipeline.keys.vault;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.keys.provider.KeyReference;
import java.net.URLDecoder;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The path of a key in a request. A slash in the name separates folders, and characters with another meaning in a URL are escaped.
 * A name is refused if the path would leave the store. Names also come from
 * generations of the keyset, which anybody with access to the repository can write.
 */
final class KeyPath {
    private static final int MOST_BYTES = 255;
    private static final int MOST_DIGITS = 9;
    private static final String UNRESERVED = "-._~!$&'()*+,;=:@/";

    private KeyPath() {}

    /** Returns {@code /v1/<mount>/data/<name>}, with {@code ?version=} if the reference has a version. */
    static String of(String mount, KeyReference reference) {
        String version = reference.uniqueIdentifier();
        return "/v1/" + mount + "/data/" + encoded(reference.key())
                + (version == null ? "" : "?version=" + number(version));
    }

    /** Returns {@code /v1/<mount>/<name>}, the path in a KV store of version 1, which has no older versions of a key. */
    static String inVersionOne(String mount, KeyReference reference) {
        return "/v1/" + mount + "/" + encoded(reference.key());
    }

    /**
     * Returns the name under which pg_tde up to 2.2.1 has stored a key, if that is another one. These versions escape nothing, so the name ends
     * at {@code ?} or {@code #}, and Vault decodes {@code %}.
     */
    static Optional<String> unescapedName(String name) {
        try {
            return Optional.of(URLDecoder.decode(name.split("[?#]", 2)[0].replace("+", "%2B"), UTF_8))
                    .filter(other -> !other.equals(name));
        } catch (IllegalArgumentException refusedByVaultToo) {
            return Optional.empty();
        }
    }

    private static String encoded(@Nullable String name) {
        if (name == null) {
            throw refused("a key in Vault has a name, and none was given");
        }
        byte[] bytes = name.getBytes(UTF_8);
        if (bytes.length == 0 || bytes.length > MOST_BYTES) {
            throw refused("a key's name in Vault has 1 to " + MOST_BYTES + " bytes, this one " + bytes.length);
        }
        for (String part : name.split("/", -1)) {
            if (part.isEmpty() || part.equals(".") || part.equals("..")) {
                throw refused("a key's name in Vault is a path without empty parts, . and ..");
            }
        }
        StringBuilder path = new StringBuilder();
        for (byte one : bytes) {
            int character = one & 0xff;
            if (character < ' ' || character == 0x7f) {
                throw refused("a key's name in Vault has no control characters");
            }
            boolean plain =
                    character < 0x80 && (Character.isLetterOrDigit(character) || UNRESERVED.indexOf(character) >= 0);
            path.append(plain ? String.valueOf((char) character) : String.format(Locale.ROOT, "%%%02X", character));
        }
        return path.toString();
    }

    private static String number(String version) {
        boolean good = !version.isEmpty()
                && version.length() <= MOST_DIGITS
                && version.chars().allMatch(c -> c >= '0' && c <= '9');
        if (!good) {
            throw new KeysFailed(
                    Reason.ABSENT, "the unique identifier of a key in Vault is the number of its version", null, null);
        }
        return version;
    }

    private static KeysFailed refused(String why) {
        return new KeysFailed(Reason.ABSENT, why, null, null);
    }
}
