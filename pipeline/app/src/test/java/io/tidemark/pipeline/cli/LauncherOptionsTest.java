package io.tidemark.pipeline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.cli.command.CommandWords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The launcher finds the command and its file names by itself. It would take the value of an option that it does not know for one of them. */
final class LauncherOptionsTest {
    private static final Pattern LIST = Pattern.compile("(?m)^ *(--.*)\\) value=value: ;;$");

    private final CommandLine root = Commands.commandLine();

    @Test
    void launcher_knowsTheOptionsWithValues_ofEachCommandWhoseWordsItReads() throws IOException {
        Matcher list =
                LIST.matcher(Files.readString(Path.of(System.getProperty("tidemark.root"), "deploy/bin/tidemark")));
        assertThat(list.find()).isTrue();

        assertThat(list.group(1).split(" \\| ", -1))
                .containsExactlyInAnyOrderElementsOf(withValues(
                        "archive-push", "archive-get", "tde archive-decrypt", "tde restore-encrypt", "daemon"));
    }

    @Test
    void commandWords_knowsThoseOfArchivePushAndArchiveGet() {
        assertThat(withValues("archive-push", "archive-get")).allMatch(CommandWords::takesValue);
    }

    /** Includes the options of the commands above them. */
    private Set<String> withValues(String... commands) {
        Set<String> names = new TreeSet<>(withValues(root));
        for (String command : commands) {
            CommandLine line = root;
            for (String word : command.split(" ", -1)) {
                line = line.getSubcommands().get(word);
                names.addAll(withValues(line));
            }
        }
        return names;
    }

    private static List<String> withValues(CommandLine command) {
        return command.getCommandSpec().options().stream()
                .filter(option -> option.arity().max() > 0)
                .flatMap(option -> Stream.of(option.names()))
                .toList();
    }
}
