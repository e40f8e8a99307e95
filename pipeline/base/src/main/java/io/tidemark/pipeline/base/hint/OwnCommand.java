package io.tidemark.pipeline.base.hint;

import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.base.secret.QuotedSecrets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The command that the user has typed. A hint that offers another try changes only the options that it is about, so that a dry run stays a dry run.
 *
 * @param words what follows {@code tidemark}; empty if nobody has typed a command, as under Patroni or in the Java API
 */
public record OwnCommand(List<String> words) {
    public static final OwnCommand NONE = new OwnCommand(List.of());

    /** @param value null for an option without one */
    public record Option(String name, @Nullable String value) {
        private Stream<String> words() {
            return Stream.concat(Stream.of(name), Stream.ofNullable(value));
        }

        /** An option with values of the form KEY=VALUE may be given once for each key. */
        private boolean replaces(String other) {
            return value == null || key(value).equals(key(other));
        }

        private static String key(String value) {
            return value.substring(0, value.indexOf('=') + 1);
        }
    }

    public OwnCommand {
        words = List.copyOf(words);
    }

    /** Returns the command with this option at its end, in place of the user's own value for it. */
    public OwnCommand with(Option option) {
        List<String> kept = new ArrayList<>();
        for (int at = 0; at < words.size(); at++) {
            String[] word = words.get(at).split("=", 2);
            boolean isNamed = word[0].equals(option.name());
            boolean hasNextWord = word.length == 1 && option.value() != null && at + 1 < words.size();
            if (!isNamed || !option.replaces(hasNextWord ? words.get(at + 1) : word[word.length - 1])) {
                kept.add(words.get(at));
            } else if (hasNextWord) {
                at++;
            }
        }
        option.words().forEach(kept::add);
        return new OwnCommand(kept);
    }

    /** Returns whether somebody has typed it, and it has no secret. Hints end up in logs. */
    public boolean canBeShown() {
        return !words.isEmpty() && words.stream().noneMatch(QuotedSecrets::seemToBeInOwnArgument);
    }

    /** Returns the command without some options that take no value. */
    public OwnCommand without(String... flags) {
        return new OwnCommand(
                words.stream().filter(word -> !List.of(flags).contains(word)).toList());
    }

    /** Returns the command without some options that take one value each. */
    public OwnCommand withoutValuesOf(String... options) {
        List<String> kept = new ArrayList<>();
        for (int at = 0; at < words.size(); at++) {
            String[] word = words.get(at).split("=", 2);
            if (!List.of(options).contains(word[0])) {
                kept.add(words.get(at));
            } else if (word.length == 1) {
                at++;
            }
        }
        return new OwnCommand(kept);
    }

    /** Returns the end of a hint: the whole command with these options, or only the options if the command cannot be shown. */
    public String offer(List<Option> options) {
        if (!canBeShown()) {
            return "add "
                    + options.stream().flatMap(Option::words).map(ShellWord::of).collect(Collectors.joining(" "));
        }
        OwnCommand changed = this;
        for (Option option : options) {
            changed = changed.with(option);
        }
        return new ShownCommand(changed.words()).line();
    }
}
