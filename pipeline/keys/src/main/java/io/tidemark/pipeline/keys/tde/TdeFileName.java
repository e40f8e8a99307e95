package io.tidemark.pipeline.keys.tde;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a file in {@code pg_tde/}. All other files there are temporary, such as {@code *.r}, which pg_tde writes during a
 * key rotation and then renames.
 *
 * @param database OID; {@code 1663} for the default key, {@code 1664} for the server, 0 if the name has none
 */
record TdeFileName(Kind kind, long database) {
    private static final Pattern FORM = Pattern.compile("([1-9][0-9]{0,9})_(keys|providers)");

    enum Kind {
        WAL_KEYS,
        RELATION_KEYS,
        PROVIDERS,
        VERSION
    }

    /** Returns empty for a name that pg_tde gives only to temporary files. */
    static Optional<TdeFileName> parse(String name) {
        if (name.equals(TdeFiles.WAL_KEYS)) {
            return Optional.of(new TdeFileName(Kind.WAL_KEYS, 0));
        }
        if (name.equals(TdeFiles.VERSION)) {
            return Optional.of(new TdeFileName(Kind.VERSION, 0));
        }
        Matcher matcher = FORM.matcher(name);
        if (!matcher.matches() || Long.parseLong(matcher.group(1)) > 0xFFFFFFFFL) {
            return Optional.empty();
        }
        Kind kind = matcher.group(2).equals("keys") ? Kind.RELATION_KEYS : Kind.PROVIDERS;
        return Optional.of(new TdeFileName(kind, Long.parseLong(matcher.group(1))));
    }

    static String relationKeys(long database) {
        return database + "_keys";
    }

    static String providers(long database) {
        return database + "_providers";
    }
}
