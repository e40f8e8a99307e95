package io.tidemark.pipeline.base.config.declaration;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A setting whose value is one of a few words. Case does not matter. In place of {@code true} and {@code false} it accepts the
 * other words that YAML has for them, because tools that write YAML exchange them.
 */
public record Choice<T>(List<Word<T>> words) implements SettingType<T> {
    private static final List<String> YES = List.of("true", "on", "yes");
    private static final List<String> NO = List.of("false", "off", "no", "never");

    public record Word<T>(String text, T value) {}

    /** Makes a choice among constants, whose words are their names in lower case. */
    @SafeVarargs
    public static <E extends Enum<E>> Choice<E> of(E... constants) {
        List<Word<E>> words = new ArrayList<>();
        for (E constant : constants) {
            words.add(new Word<>(constant.name().toLowerCase(Locale.ROOT).replace('_', '-'), constant));
        }
        return new Choice<>(List.copyOf(words));
    }

    public static <T> Choice<T> trueOrFalse(T ifTrue, T ifFalse) {
        return new Choice<>(List.of(new Word<>("true", ifTrue), new Word<>("false", ifFalse)));
    }

    @Override
    public Optional<T> parse(String text) {
        return word(text).map(Word::value);
    }

    @Override
    public String plain(String text) {
        return word(text).map(Word::text).orElse(text);
    }

    private Optional<Word<T>> word(String text) {
        for (Word<T> word : words) {
            if (word.text().equalsIgnoreCase(text)) {
                return Optional.of(word);
            }
        }
        for (Word<T> word : words) {
            if (isAmong(YES, word.text()) && isAmong(YES, text) || isNo(word.text()) && isNo(text)) {
                return Optional.of(word);
            }
        }
        return Optional.empty();
    }

    /** Returns whether the text is one of YAML's words for false, or {@code never}. */
    public static boolean isNo(String text) {
        return isAmong(NO, text);
    }

    private static boolean isAmong(List<String> some, String text) {
        return some.contains(text.toLowerCase(Locale.ROOT));
    }

    @Override
    public String expected() {
        StringBuilder all = new StringBuilder();
        for (Word<T> word : words) {
            all.append(all.isEmpty() ? "" : " or ").append(word.text());
        }
        return all.toString();
    }
}
