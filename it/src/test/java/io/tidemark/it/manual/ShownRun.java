package io.tidemark.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.child.PostgresClients;
import io.tidemark.it.manual.ManualPages.Step;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Runs the {@code console} blocks of a page, and compares each command's output with the page. Figures may differ, and lines may be broken in other
 * places. A line {@code …} stands for any text, and lines about progress are left out. A command must end with 0, unless its comment says {@code ends with N}.
 */
final class ShownRun {
    private static final Pattern EXIT = Pattern.compile("ends with (\\d+)");
    private static final Pattern PROGRAMS = Pattern.compile("/usr/lib/postgresql/(\\d+)");
    private static final Pattern PROGRESS = Pattern.compile("(?m)^(\\S+Z INFO |tidemark: [a-z ]+: \\d+ %, ).*\n");
    private static final Pattern SHEET = Pattern.compile("(?m)^root +([0-9a-f]{32})");
    private static final Pattern ROOT = Pattern.compile("(?<=root=)[0-9a-f]{32}");

    /** Labels, moments, names of keys and of WAL, positions in the WAL, amounts with their units, and all other numbers. */
    private static final Pattern FIGURE = Pattern.compile(String.join(
            "|",
            "\\d{8}T\\d{6}Z-\\w+",
            "\\d{4}-\\d\\d-\\d\\d[ T][\\d:.]+(Z| ?\\+00:00)?",
            "\\b[\\p{XDigit}-]{8,}\\b",
            "\\b[0-9A-F]+/[0-9A-F]+\\b",
            "(\\d+ min )?[\\d.]+ ([KMG]i)?(B|m?s|min)\\b",
            "\\d+(\\.\\d+)?"));

    private final List<String> differences = new ArrayList<>();
    private final Map<String, String> names;

    /** The root on the last recovery sheet that a command has printed. */
    private String root = "";

    /** @param names what the test has in place of words of the page's commands */
    ShownRun(Map<String, String> names) {
        this.names = names;
    }

    /** @param host returns the host of a step, after it has prepared what the page assumes there */
    void follow(String page, Function<Step, ManualHost> host) {
        List<Step> steps = ManualPages.steps(page);
        assertThat(steps).as(page).isNotEmpty();
        steps.forEach(step -> run(step, host.apply(step)));
        assertThat(differences).as("output that differs from " + page).isEmpty();
    }

    private void run(Step step, ManualHost host) {
        String command = ROOT.matcher(step.code().text()).replaceAll(root);
        for (Map.Entry<String, String> name : names.entrySet()) {
            command = command.replace(name.getKey(), name.getValue());
        }
        // The host would move an installation below /var, so the shell gets its place from a variable.
        Map<String, String> installations = PROGRAMS.matcher(command)
                .results()
                .map(found -> found.group(1))
                .distinct()
                .collect(Collectors.toMap(
                        major -> "PG" + major,
                        major -> PostgresClients.installation(Integer.parseInt(major))
                                .toString()));
        Programs.Outcome outcome =
                host.attempt("exec 2>&1; " + PROGRAMS.matcher(command).replaceAll("\\$PG$1"), installations);
        String printed = PROGRESS.matcher(host.asInTheManual(outcome.output())).replaceAll("");
        System.out.print(printed);
        Matcher exit = EXIT.matcher(step.code().comment());
        assertThat(outcome.exit())
                .as(command + "\n" + printed)
                .isEqualTo(exit.find() ? Integer.parseInt(exit.group(1)) : 0);
        Matcher sheet = SHEET.matcher(printed);
        root = sheet.find() ? sheet.group(1) : root;
        if (!shows(step.output(), printed)) {
            differences.add("$ " + step.code().text() + "\n" + printed);
        }
    }

    private static boolean shows(String shown, String printed) {
        String pattern = Pattern.compile("(?m)^ *…$")
                .splitAsStream(shown + "\n")
                .map(part -> Pattern.quote(lasting(part)))
                .collect(Collectors.joining(".*"));
        return lasting(printed).matches(pattern);
    }

    /** Also removes the plurals after counts that vary, and the dots that {@code pg_ctl} prints while it waits. */
    private static String lasting(String text) {
        return FIGURE.matcher(text)
                .replaceAll("#")
                .replaceAll("# (segment|object)s?( has| have)?", "# $1")
                .replaceAll("\\.{3,}", "...")
                .replaceAll("\\s+", " ")
                .strip();
    }
}
