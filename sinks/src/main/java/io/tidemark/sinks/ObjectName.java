package io.tidemark.sinks;

/**
 * The name of an object, relative to the root of its store: parts joined by {@code /}. Each part matches {@code
 * [A-Za-z0-9][A-Za-z0-9._-]*} and has at most {@value #MAX_PART} characters, the whole name at most {@value #MAX_LENGTH}.
 *
 * <p>So no name is absolute, contains {@code .}, {@code ..} or an empty part, or names a hidden file. Names from a forged
 * manifest fail here with {@link InvalidName} and never reach a file system. Names are ASCII, so the order of the strings is
 * the order of their bytes, in which {@link ObjectStore#list} returns them.
 *
 * <p>Source: docs/FORMAT.md.
 */
public record ObjectName(String value) implements Comparable<ObjectName> {

    /** The longest name, in characters. S3 allows keys of 1024 bytes, and the configured prefix needs some of them. */
    public static final int MAX_LENGTH = 512;

    /** The longest part, in characters: NAME_MAX of Linux file systems. */
    public static final int MAX_PART = 255;

    public ObjectName {
        check(value);
    }

    /** @throws InvalidName if the text is not a valid name */
    public static ObjectName of(String value) {
        return new ObjectName(value);
    }

    /** Compares the names byte by byte. */
    @Override
    public int compareTo(ObjectName other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }

    /** Returns whether {@code part} may stand between two slashes of a name. */
    public static boolean isPart(String part) {
        if (part.isEmpty() || part.length() > MAX_PART || !isAlphanumeric(part.charAt(0))) {
            return false;
        }
        for (int i = 1; i < part.length(); i++) {
            if (!isPartCharacter(part.charAt(i))) {
                return false;
            }
        }
        return true;
    }

    /**
     * Checks that a valid name can begin with this prefix. This is so if the prefix with one more letter is a valid name.
     *
     * @param prefix of a listing; empty for all objects
     * @throws InvalidName if no name can begin with it
     */
    public static void requirePrefix(String prefix) {
        if (prefix.length() > MAX_LENGTH) {
            throw new InvalidName("list: the prefix has " + prefix.length() + " characters", null);
        }
        if (!prefix.isEmpty() && prefix.length() < MAX_LENGTH) {
            check(prefix + 'x');
        }
    }

    private static void check(String value) {
        if (value.length() > MAX_LENGTH) {
            throw new InvalidName(
                    "object name has " + value.length() + " characters, " + MAX_LENGTH + " are allowed: "
                            + printable(value.substring(0, 64)) + "…",
                    null);
        }
        int start = 0;
        while (true) {
            int slash = value.indexOf('/', start);
            String part = slash < 0 ? value.substring(start) : value.substring(start, slash);
            if (!isPart(part)) {
                throw new InvalidName(
                        "object name " + printable(value) + " has a part that is not allowed: " + printable(part),
                        null);
            }
            if (slash < 0) {
                return;
            }
            start = slash + 1;
        }
    }

    /** Replaces control characters, with which a forged name could write to the operator's terminal. */
    private static String printable(String text) {
        StringBuilder safe = new StringBuilder(text.length() + 2).append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            safe.append(c > ' ' && c < 0x7f ? c : '?');
        }
        return safe.append('"').toString();
    }

    private static boolean isPartCharacter(char c) {
        return isAlphanumeric(c) || c == '.' || c == '_' || c == '-';
    }

    private static boolean isAlphanumeric(char c) {
        return (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z');
    }
}
