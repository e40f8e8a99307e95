package io.tidemark.pipeline.cli.kmip;

import io.tidemark.kmip.message.attribute.ObjectType;
import io.tidemark.kmip.message.attribute.State;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.host.EnumWord;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes KMIP's states, types and reasons as people read them. */
final class KmipWords {
    private KmipWords() {}

    /** Returns for example {@code Pre-Active}; a question mark if the server does not say it. */
    static String of(@Nullable State state) {
        if (state == null) {
            return "?";
        }
        return switch (state) {
            case PRE_ACTIVE -> "Pre-Active";
            case ACTIVE -> "Active";
            case DEACTIVATED -> "Deactivated";
            case COMPROMISED -> "Compromised";
            case DESTROYED -> "Destroyed";
            case DESTROYED_COMPROMISED -> "Destroyed Compromised";
        };
    }

    /** Returns for example {@code Symmetric Key}. */
    static String of(@Nullable ObjectType type) {
        return type == null
                ? "?"
                : Stream.of(type.name().split("_"))
                        .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
                        .collect(Collectors.joining(" "));
    }

    /** Returns the value with this name in an option. The error message does not repeat the text. */
    static <E extends Enum<E>> E parse(String option, E[] values, String text) {
        String wanted = text.toLowerCase(Locale.ROOT).replace('_', '-').replace(' ', '-');
        return Arrays.stream(values)
                .filter(value -> EnumWord.of(value).equals(wanted))
                .findFirst()
                .orElseThrow(() -> new UsageError(option + ": expected one of "
                        + Arrays.stream(values).map(EnumWord::of).collect(Collectors.joining(", "))));
    }
}
