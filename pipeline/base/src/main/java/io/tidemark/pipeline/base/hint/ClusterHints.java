package io.tidemark.pipeline.base.hint;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes each {@link ShownCommand} act on the cluster that its message is about. The code that writes {@code `tidemark backup`} does not know how
 * the user has chosen the configuration and the cluster, so the options are added where the message leaves the program.
 *
 * @param options what a command gets, without quotes; empty if it needs nothing
 */
public record ClusterHints(List<String> options) {
    /** For the default configuration with one cluster. */
    public static final ClusterHints NONE = new ClusterHints(List.of());

    public ClusterHints {
        options = List.copyOf(options);
    }

    /**
     * @param config the file of {@code --config}, absolute; null if the user has named none
     * @param clusters how many are configured
     */
    public static ClusterHints of(@Nullable Path config, String cluster, int clusters) {
        List<String> options = new ArrayList<>();
        // Only the command of the recovery sheet uses /dev/null. The next command reads a real file.
        if (config != null && (clusters > 1 || !config.equals(Path.of("/dev/null")))) {
            options.addAll(List.of("--config", config.toString()));
        }
        if (clusters > 1) {
            options.addAll(List.of("--cluster", cluster));
        }
        return new ClusterHints(options);
    }

    /** Returns the command for a line of its own. */
    public String line(ShownCommand command) {
        return completed(command).line();
    }

    /** Returns whether {@link #in} may change this text. It is cheaper. */
    private boolean mayChange(String text) {
        return !options.isEmpty() && text.contains(ShownCommand.OPENING);
    }

    /** Returns the message with complete commands. */
    public String in(String text) {
        if (!mayChange(text)) {
            return text;
        }
        StringBuilder result = new StringBuilder();
        split(text, result::append, command -> result.append(completed(command)));
        return result.toString();
    }

    /** Does the same for a page, which gets the words and the commands in turn. The commands have no backticks. */
    public void onPage(String text, Consumer<String> words, Consumer<String> commands) {
        split(text, words, command -> commands.accept(line(command)));
    }

    private ShownCommand completed(ShownCommand command) {
        if (!command.lacksItsFile()) {
            return command;
        }
        int cluster = options.indexOf("--cluster");
        return command.with(cluster >= 0 && command.has("--cluster") ? options.subList(0, cluster) : options);
    }

    /** Text in double quotes is the user's, such as the name of a table, and stays as it is. */
    private static void split(String text, Consumer<String> words, Consumer<ShownCommand> commands) {
        int from = 0;
        int at = 0;
        while (at < text.length()) {
            int end = text.startsWith(ShownCommand.OPENING, at) ? endOfCommand(text, at) : -1;
            if (end > 0) {
                words.accept(text.substring(from, at));
                commands.accept(ShownCommand.read(text.substring(at, end)));
                from = end;
            } else {
                end = text.charAt(at) == '"' ? endOfName(text, at) : at + 1;
            }
            at = end;
        }
        words.accept(text.substring(from));
    }

    /** Returns the position behind the closing backtick, or -1. A backtick in quotes belongs to a word. */
    private static int endOfCommand(String text, int start) {
        boolean isQuoted = false;
        for (int at = start + 1; at < text.length(); at++) {
            char c = text.charAt(at);
            if (c == '\'') {
                isQuoted = !isQuoted;
            } else if (!isQuoted && c == '\\') {
                at++;
            } else if (!isQuoted && c == '`') {
                return at + 1;
            }
        }
        return -1;
    }

    private static int endOfName(String text, int start) {
        int end = text.indexOf('"', start + 1);
        return end < 0 || text.lastIndexOf('\n', end) > start ? start + 1 : end + 1;
    }
}
