package io.tidemark.pipeline.base.config.reading;

import io.tidemark.pipeline.base.config.ConfigurationReference;
import io.tidemark.pipeline.base.config.NearestWord;
import io.tidemark.pipeline.base.config.Settings;
import io.tidemark.pipeline.base.config.declaration.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds environment variables that look like settings but have no effect, such as {@code TIDEMARK_BACKUP_MAX_RATE}, which needs
 * two underscores for the dot. They cause a warning and not an error: archiving must not stop because of a variable that
 * another program has set.
 */
final class StrayVariable {
    private static final String PREFIX = "TIDEMARK_";
    /** Options that all commands have, and that people try to give as variables. */
    private static final List<String> OPTIONS = List.of("cluster", "repository");

    private static final int MOST_EDITS = 2;

    private StrayVariable() {}

    /**
     * Returns a warning for a variable that has no effect; empty if the variable was probably not meant for Tidemark.
     *
     * @param own variables of Tidemark that are not settings
     */
    static Optional<String> remark(String variable, List<String> own) {
        List<String> words = words(variable.substring(PREFIX.length()));
        return meant(words)
                .or(() -> misspelt(variable, own))
                .map(meant -> "environment " + variable + " sets nothing: " + meant);
    }

    private static Optional<String> meant(List<String> words) {
        for (Setting<?> setting : Settings.ALL) {
            List<String> key = key(Setting.split(setting.pattern()), words);
            if (key != null) {
                return Optional.of(named(String.join(".", key)));
            }
        }
        for (Setting<?> setting : Settings.ALL) {
            List<String> pattern = Setting.split(setting.pattern());
            String last = pattern.get(pattern.size() - 1);
            boolean open = setting.pattern().contains("*") || setting.pattern().contains("#");
            boolean isItsEnd = words.size() > 1 && last.equals(String.join("-", words));
            String whole = String.join("-", words(setting.pattern()));
            if (isItsEnd || !open && NearestWord.edits(whole, String.join("-", words)) <= MOST_EDITS) {
                return Optional.of(named(setting.pattern().replace("*", "name").replace("#", "0")));
            }
        }
        return words.size() == 1 && OPTIONS.contains(words.get(0))
                ? Optional.of("say --" + words.get(0))
                : Optional.empty();
    }

    private static Optional<String> misspelt(String variable, List<String> own) {
        String upper = variable.toUpperCase(Locale.ROOT);
        return own.stream()
                .filter(name -> NearestWord.edits(name, upper) <= MOST_EDITS
                        || name.equals("TIDEMARK_CONFIG") && upper.startsWith(name))
                .findFirst()
                .map(name -> "the variable is called " + name);
    }

    private static String named(String key) {
        return key + " is " + ConfigurationReference.variable(key) + ", with two underscores for a dot";
    }

    /** Splits a text at underscores, hyphens and dots, and turns it into lower case. */
    private static List<String> words(String text) {
        List<String> words = new ArrayList<>();
        StringBuilder word = new StringBuilder();
        for (char c : (text.toLowerCase(Locale.ROOT) + ".").toCharArray()) {
            if (c != '_' && c != '-' && c != '.') {
                word.append(c);
            } else if (!word.isEmpty()) {
                words.add(word.toString());
                word.setLength(0);
            }
        }
        return words;
    }

    /**
     * Returns the words as a key that matches the pattern; null if they do not match. A name that the user chose gets as few
     * words as possible.
     */
    private static @Nullable List<String> key(List<String> pattern, List<String> words) {
        if (pattern.isEmpty() || words.isEmpty()) {
            return pattern.isEmpty() && words.isEmpty() ? new ArrayList<>() : null;
        }
        String part = pattern.get(0);
        int least = part.equals("*") || part.equals("#") ? 1 : words(part).size();
        int most = part.equals("*") ? words.size() : least;
        for (int length = least; length <= Math.min(most, words.size()); length++) {
            String written = String.join("-", words.subList(0, length));
            List<String> rest = Setting.fits(List.of(part), List.of(written))
                    ? key(pattern.subList(1, pattern.size()), words.subList(length, words.size()))
                    : null;
            if (rest != null) {
                rest.add(0, written);
                return rest;
            }
        }
        return null;
    }
}
