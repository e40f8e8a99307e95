package io.tidemark.pipeline.base.host;

import java.util.Locale;

/** Spells the constants of enums as options, messages, JSON and stored metadata have them. */
public final class EnumWord {

    private EnumWord() {}

    /** Returns {@code not-found} for {@code NOT_FOUND}. */
    public static String of(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
