package io.tidemark.pipeline.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.Severity;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;

/** Makes the references of commands and of message codes from the code, and compares the manual with them. */
final class ReferencesTest {
    private static final Path ROOT = Path.of(System.getProperty("tidemark.root"));
    private static final String ADVICE = "pipeline/app/src/test/resources/messages/advice.txt";
    private static final String CLASSES = "/target/classes/";
    private static final Path TARGET = ROOT.resolve("pipeline/app/target");

    @Test
    void referenceOfCommands_isWhatTheHelpSays() throws IOException {
        StringBuilder page = new StringBuilder("""
                # Commands

                This page is generated from `tidemark COMMAND --help`. [Exit codes](exit-codes.md) have a page of their own.
                """);
        for (CommandSpec command :
                ManPage.all(Commands.commandLine().getCommandSpec()).toList()) {
            String help = new HelpText(command.commandLine()).text(Ansi.OFF).replaceAll("(?s)\nExit codes:.*", "");
            if (command.parent() != null) {
                help = help.replaceAll("\nOptions of every command:\n( .*\n)+", "");
            }
            page.append("\n## " + command.qualifiedName() + "\n\n```text\n" + help.replaceAll(" +\n", "\n") + "```\n");
        }
        requireCurrent("commands.md", page.toString());
    }

    @Test
    void referenceOfMessages_hasEveryCodeOnce() throws Exception {
        StringBuilder page = new StringBuilder("""
                # Message codes

                This page is generated from the code. A line of the log has a code, this text, and details such as the file and the
                cause. Let scripts match the code, because the text may change. [Troubleshooting](../recover/troubleshooting.md) begins
                with the symptoms instead.

                | code | level | text | what to do |
                |---|---|---|---|
                """);
        Map<String, String> advice = advice();
        eventKinds()
                .forEach((code, kind) -> page.append(
                        "| `" + code + "` | " + kind.severity().name().toLowerCase(Locale.ROOT) + " | "
                                + kind.message().replace("|", "\\|").replace("<", "\\<") + " | "
                                + advice.getOrDefault(code, "") + " |\n"));
        requireCurrent("messages.md", page.toString());
    }

    @Test
    void everyWarningAndError_saysWhatToDo() throws Exception {
        List<String> codes = eventKinds().values().stream()
                .filter(kind -> kind.severity() == Severity.WARN || kind.severity() == Severity.ERROR)
                .map(EventKind::code)
                .toList();

        assertThat(advice().keySet()).as("the codes in " + ADVICE).containsExactlyInAnyOrderElementsOf(codes);
        assertThat(advice().values()).allMatch(text -> text.matches("[A-Z\\[][^|]+\\."), "is whole sentences");
    }

    /** Returns what to do, by code. */
    private static Map<String, String> advice() throws IOException {
        return Files.readAllLines(ROOT.resolve(ADVICE)).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split(" ", 2))
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
    }

    private static Map<String, EventKind> eventKinds() throws IOException, ReflectiveOperationException {
        List<Path> files;
        try (Stream<Path> all = Files.walk(ROOT.resolve("pipeline"))) {
            files = all.filter(file -> file.toString().endsWith(".class")
                            && file.toString().contains(CLASSES)
                            && !file.startsWith(ROOT.resolve("pipeline/target")))
                    .toList();
        }
        Map<String, EventKind> kinds = new TreeMap<>();
        for (Path file : files) {
            if (!Files.readString(file, ISO_8859_1).contains("TM-")) {
                continue;
            }
            String name = file.toString()
                    .substring(file.toString().lastIndexOf(CLASSES) + CLASSES.length())
                    .replace(".class", "")
                    .replace('/', '.');
            for (Field field : Class.forName(name).getDeclaredFields()) {
                if (field.getType() == EventKind.class && Modifier.isStatic(field.getModifiers())) {
                    field.setAccessible(true);
                    EventKind kind = (EventKind) field.get(null);
                    assertThat(kinds.put(kind.code(), kind))
                            .as("another message with the code " + kind.code())
                            .isIn(null, kind);
                }
            }
        }
        return kinds;
    }

    private static void requireCurrent(String name, String page) throws IOException {
        Files.writeString(TARGET.resolve(name), page);
        assertThat(Files.readString(ROOT.resolve("docs/reference").resolve(name))
                        .equals(page))
                .as(
                        "docs/reference/%s is current; if it is not, run: cp pipeline/app/target/%s docs/reference/",
                        name, name)
                .isTrue();
    }
}
