package io.tidemark.pipeline.base.hint;

import io.tidemark.pipeline.base.host.ShellLine;
import io.tidemark.pipeline.base.host.ShellWord;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A command of Tidemark that a message offers to the user.
 *
 * <p>Messages are stored in files and repositories, and pass through the daemon's socket, so they carry a command in its written form: {@link
 * #toString}, which {@link #read} turns back into this value. A sentence may spell out that form if no word of the command varies.
 *
 * @param words what follows {@code tidemark}, without quotes
 */
public record ShownCommand(List<String> words) {
    /** How the written form begins. */
    static final String OPENING = "`tidemark ";

    private static final Set<String> OF_NO_CLUSTER =
            Set.of("demo", "config", "completion", "daemon", "notify", "kmip", "tde", "archive-get");

    public ShownCommand {
        words = List.copyOf(words);
    }

    public static ShownCommand of(Object... words) {
        return new ShownCommand(List.of()).and(words);
    }

    /** Reads the written form, with its backticks. */
    public static ShownCommand read(String written) {
        return new ShownCommand(ShellLine.parse(written.substring(OPENING.length(), written.length() - 1))
                .words());
    }

    /** Returns the command with more words at its end. */
    public ShownCommand and(Object... more) {
        List<String> all = new ArrayList<>(words);
        for (Object word : more) {
            all.add(word.toString());
        }
        return new ShownCommand(all);
    }

    /** Returns whether the command reads the configuration for one cluster, and names no file. One with a file of its own has other clusters. */
    boolean lacksItsFile() {
        return !words.isEmpty()
                && !OF_NO_CLUSTER.contains(words.get(0))
                && !verb().equals(List.of("keys", "recovery-key"))
                && !has("--config")
                && !has("--help");
    }

    boolean has(String option) {
        return words.stream().anyMatch(word -> word.split("=", 2)[0].equals(option));
    }

    /** Returns the command with these options directly after its name. */
    ShownCommand with(List<String> options) {
        List<String> all = new ArrayList<>(words);
        all.addAll(verb().size(), options);
        return new ShownCommand(all);
    }

    private List<String> verb() {
        boolean isOfGroup = words.size() > 1
                && Set.of("wal", "keys", "patroni").contains(words.get(0))
                && !words.get(1).startsWith("-");
        return words.subList(0, isOfGroup ? 2 : words.get(0).startsWith("-") ? 0 : 1);
    }

    /** Returns the command as the user types it into a shell, for a line of its own. */
    public String line() {
        StringBuilder line = new StringBuilder("tidemark");
        words.forEach(word -> line.append(' ').append(ShellWord.of(word)));
        return line.toString();
    }

    /** Returns the written form, for a place in a sentence. */
    @Override
    public String toString() {
        return "`" + line() + "`";
    }
}
