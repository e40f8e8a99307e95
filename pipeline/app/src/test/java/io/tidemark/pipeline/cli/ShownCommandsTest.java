package io.tidemark.pipeline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.base.hint.ShownCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Finds each command that a message offers in the source, and gives it to the real parser of the command line. */
final class ShownCommandsTest {
    private static final String LITERAL = "\"(?:[^\"\\\\\\n]++|\\\\.)*+\"";
    private static final Pattern COMMENT_OR_HELP = Pattern.compile(
            "(?m)^\\s*(?:/?\\*|//).*|footer =\\s*(?:\\{(?:[^}\"]++|" + LITERAL + ")*+}|" + LITERAL + ")");
    private static final Pattern WRITTEN = Pattern.compile("`tidemark [^`\"\\n]*+`");
    private static final Pattern BUILT =
            Pattern.compile("ShownCommand\\.of\\(\\s*(\"[a-z](?:[^()]++|\\((?:[^()]++|\\([^()]*\\))*+\\))*+)\\)");
    private static final Pattern BARE =
            Pattern.compile("`tidemark [^`\"\\n]*+\"|(?<![`/\\w-]|by )tidemark (?:setup|init|receive|backup|restore"
                    + "|extract|info|timeline|check|verify|rehearse|expire|copy|repair|patroni|wal|keys)\\b(?![\\w-])");

    /** These files show commands that must get no options: the help, the recovery sheet, the demo, and commands for another user or file. */
    private static final Set<String> WITH_BARE_COMMANDS =
            Set.of("ConfiguredKeys", "LocalServer", "Migration", "RecoverySheet", "StackDemo");

    private static final Map<Path, String> SOURCES = new TreeMap<>();

    @BeforeAll
    static void readSources() throws IOException {
        try (Stream<Path> modules = Files.list(Path.of(".."))) {
            for (Path sources : modules.map(module -> module.resolve("src/main/java"))
                    .filter(Files::isDirectory)
                    .toList()) {
                try (Stream<Path> files = Files.walk(sources)) {
                    for (Path file : files.filter(Files::isRegularFile).toList()) {
                        String text = Files.readString(file);
                        if (!file.getParent().endsWith("hint")
                                && (text.contains("tidemark ") || text.contains("ShownCommand"))) {
                            SOURCES.put(file, COMMENT_OR_HELP.matcher(text).replaceAll(""));
                        }
                    }
                }
            }
        }
    }

    @Test
    void eachCommandOfAMessage_isUnderstood_alsoWithConfigAndCluster() {
        Set<String> lines = new TreeSet<>();
        ClusterHints hints = ClusterHints.of(Path.of("/etc/a b.yaml"), "sales", 2);
        Stream.concat(
                        SOURCES.values().stream().flatMap(ShownCommandsTest::commandsIn),
                        Stream.of(Concern.values()).map(concern -> concern.command("paris")))
                .forEach(command -> lines.add(hints.line(command)));
        CommandLine parser = Commands.commandLine();
        collectErrors(parser);

        assertThat(lines).hasSizeGreaterThan(60);
        assertThat(lines.stream().flatMap(line -> faults(parser, line))).isEmpty();
        assertThat(Stream.of("tidemark bakup", "tidemark wal", "tidemark copy --to", "tidemark verify --mend"))
                .allSatisfy(wrong -> assertThat(faults(parser, wrong)).isNotEmpty());
    }

    /** A command without backticks, or one that is glued together from pieces, would get neither --cluster nor quotes. */
    @Test
    void noMessage_hasACommandInAnotherForm() {
        List<String> bare = new ArrayList<>();
        SOURCES.forEach((file, text) -> {
            String name = file.getFileName().toString().replace(".java", "");
            if (!WITH_BARE_COMMANDS.contains(name)) {
                BARE.matcher(text).results().forEach(found -> bare.add(name + ": " + found.group()));
            }
        });

        assertThat(bare).isEmpty();
    }

    private static Stream<ShownCommand> commandsIn(String source) {
        return Stream.concat(
                WRITTEN.matcher(source).results().map(MatchResult::group).map(ShownCommand::read),
                BUILT.matcher(source)
                        .results()
                        .map(found ->
                                new ShownCommand(Arrays.stream(found.group(1).split(",\\s*"))
                                        .map(word -> word.matches(LITERAL) ? word.substring(1, word.length() - 1) : "1")
                                        .toList())));
    }

    private static void collectErrors(CommandLine command) {
        command.getCommandSpec().parser().collectErrors(true);
        command.getSubcommands().values().forEach(ShownCommandsTest::collectErrors);
    }

    /** A message may name a command without the words that only the user knows, and with a placeholder for a value. */
    private static Stream<String> faults(CommandLine parser, String line) {
        CommandLine.ParseResult result =
                parser.parseArgs(ShownCommand.read("`" + line + "`").words().toArray(String[]::new));
        List<String> faults = new ArrayList<>();
        for (CommandLine.ParseResult level = result; level != null; level = level.subcommand()) {
            level.errors().stream()
                    .map(error -> String.valueOf(error.getMessage()))
                    .filter(error ->
                            !error.matches("(?s)Missing required (option|parameters?:).*|Invalid value .*'[A-Z]+'.*"))
                    .forEach(faults::add);
            result = level;
        }
        if (result.commandSpec().qualifiedName().matches("tidemark( (wal|keys|kmip|tde|config|patroni|notify))?")) {
            faults.add("the name of the command is incomplete");
        }
        return faults.stream().map(fault -> line + ": " + fault);
    }
}
