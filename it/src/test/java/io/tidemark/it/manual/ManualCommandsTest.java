package io.tidemark.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.manual.ManualPages.Code;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that every command in the manual is covered by a test. Runs no commands. */
final class ManualCommandsTest {
    private static final Path ROOT = Path.of(System.getProperty("tidemark.root"));
    private static final Pattern TEST = Pattern.compile("\\b[A-Z]\\w+Test\\b");

    private static Stream<Code> commands() {
        return ManualPages.pages().stream()
                .flatMap(page -> ManualPages.code(page).stream())
                .filter(Code::isCommand);
    }

    @Test
    void everyCommand_isRunByManualTest_orListedWithItsTest() {
        Set<String> tried = commands()
                .filter(code -> ManualTest.isInTheStory(code.place()))
                .map(Code::text)
                .collect(Collectors.toCollection(TreeSet::new));
        Stream.concat(WholeRunsTest.PAGES.stream(), RecoveryRunsTest.PAGES.stream())
                .forEach(page -> ManualPages.steps(page)
                        .forEach(step -> tried.add(step.code().text())));
        tried.addAll(ManualPages.runElsewhere().keySet());

        List<String> untried = commands()
                // CloudNativePgTest types each block of these two pages.
                .filter(code -> !code.place().matches("docs/platforms/cloudnativepg(-replicas)?\\.md.*"))
                .filter(code -> !ManualTest.isInTheStory(code.place()))
                .filter(code -> !tried.contains(code.text()) && !isOnlyNamed(code, tried))
                .map(code -> code.place() + ": " + code.text())
                .toList();

        assertThat(untried)
                .as("write each into it/src/test/resources/manual/run-elsewhere.txt, with the test that covers it")
                .isEmpty();
    }

    /** Returns whether a sentence only mentions a command that is tested with its options. */
    private static boolean isOnlyNamed(Code code, Set<String> tried) {
        return code.kind() == ManualPages.Kind.MENTIONED
                && tried.stream().anyMatch(command -> command.startsWith(code.text() + " "));
    }

    @Test
    void listedCommands_areStillInTheManual() {
        Set<String> all = commands().map(Code::text).collect(Collectors.toUnmodifiableSet());

        assertThat(ManualPages.runElsewhere().keySet())
                .as("no longer in the manual")
                .isSubsetOf(all);
    }

    @Test
    void listedCommands_nameTestsThatExist() throws IOException {
        Set<String> tests = new TreeSet<>();
        for (String module : List.of("kmip", "crypto", "sinks", "pipeline", "it", "deploy/packages")) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(module))) {
                files.map(file -> file.getFileName().toString().replace(".java", ""))
                        .forEach(tests::add);
            }
        }
        Set<String> named = new TreeSet<>();
        ManualPages.runElsewhere().values().forEach(reason -> {
            assertThat(reason).isNotBlank();
            for (Matcher test = TEST.matcher(reason); test.find(); ) {
                named.add(test.group());
            }
        });

        assertThat(named).isNotEmpty().isSubsetOf(tests);
    }
}
