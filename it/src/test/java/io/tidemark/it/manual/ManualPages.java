package io.tidemark.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds commands, settings and configurations in README.md and the pages in {@code docs}, in their order. */
public final class ManualPages {
    private static final Path ROOT = Path.of(System.getProperty("tidemark.root"));

    /** Matches a fenced block, a heading, or a command within a sentence. Other code in sentences is only a name. */
    private static final Pattern CODE = Pattern.compile(
            "(?ms)^( *)```(\\w*)\\n(.*?)^ *```$|^#+ ([^\\n]+)$"
                    + "|`((?:tidemark|mvn|man|psql|pg_ctl|pg_ctlcluster|systemctl|vault|aws|ansible-playbook|deploy/[^\\s`]+)\\s[^`]*)`");

    private static final Pattern COMMENTED = Pattern.compile("(.*?)\\s{2,}# (.*)");

    private static final Pattern PROMPT = Pattern.compile("(?ms)^\\$ ([^\\n]*)\\n(.*?)(?=^\\$ |\\z)");

    private ManualPages() {}

    enum Kind {
        /** A command line. */
        SHELL,
        /** A command line within a sentence. */
        MENTIONED,
        /** SQL statements for psql. */
        SQL,
        /** A configuration of Tidemark, or a part of one. */
        YAML,
        /** A line for the file that its comment names. */
        SETTING
    }

    /**
     * A piece of code in the manual.
     *
     * @param place page and heading, for example {@code docs/recover/restore.md: In place}
     * @param comment the comment after the code; empty if there is none
     */
    record Code(Kind kind, String text, String comment, String place) {
        boolean isCommand() {
            return kind == Kind.SHELL || kind == Kind.MENTIONED || kind == Kind.SQL;
        }
    }

    /** Returns README.md and the pages below {@code docs}. The decisions are left out, because they contain no instructions. */
    static List<String> pages() {
        try (Stream<Path> files = Files.walk(ROOT.resolve("docs"))) {
            return Stream.concat(
                            Stream.of("README.md"),
                            files.map(file -> ROOT.relativize(file).toString())
                                    .filter(name -> name.endsWith(".md") && !name.startsWith("docs/decisions/"))
                                    .sorted())
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static List<Code> code(String page) {
        List<Code> all = new ArrayList<>();
        String place = page;
        Matcher code = CODE.matcher(read(ROOT.resolve(page)));
        while (code.find()) {
            if (code.group(4) != null) {
                place = page + ": " + code.group(4);
            } else if (code.group(5) != null) {
                all.add(new Code(Kind.MENTIONED, code.group(5).replaceAll("\\s+", " "), "", place));
            } else {
                addBlock(code.group(2), code.group(3).replaceAll("(?m)^" + code.group(1), ""), place, all);
            }
        }
        return all;
    }

    /**
     * Returns the commands of a section, except those that need root.
     *
     * @param names what this host has in place of the page's names
     */
    public static List<String> commands(String page, String heading, Map<String, String> names) {
        List<String> commands = code(page).stream()
                .filter(code -> code.kind() == Kind.SHELL && code.place().startsWith(page + ": " + heading))
                .map(Code::text)
                .filter(command -> !command.startsWith("sudo "))
                .collect(Collectors.toCollection(ArrayList::new));
        assertThat(commands).as(heading).isNotEmpty();
        names.forEach((theirs, ours) -> commands.replaceAll(command -> command.replace(theirs, ours)));
        return commands;
    }

    /** A command of a {@code console} block, and the output that the page shows for it. */
    record Step(Code code, String output) {}

    /** Returns the commands of all {@code console} blocks of a page. */
    static List<Step> steps(String page) {
        return CODE.matcher(read(ROOT.resolve(page)))
                .results()
                .filter(block -> "console".equals(block.group(2)))
                .flatMap(block -> PROMPT.matcher(joined(block.group(3))).results())
                .map(step -> new Step(line(Kind.SHELL, step.group(1), page), step.group(2)))
                .toList();
    }

    /** Joins the lines that end with a backslash. */
    private static String joined(String block) {
        return block.replaceAll("\\\\\n\\s*", "");
    }

    private static void addBlock(String language, String block, String place, List<Code> all) {
        switch (language) {
            case "sh" ->
                joined(block)
                        .lines()
                        .filter(line -> !line.isBlank() && !line.startsWith("#"))
                        .forEach(line -> all.add(line(Kind.SHELL, line, place)));
            case "console" ->
                joined(block)
                        .lines()
                        .filter(line -> line.startsWith("$ "))
                        .forEach(line -> all.add(line(Kind.SHELL, line.substring(2), place)));
            case "sql" -> all.add(new Code(Kind.SQL, block.strip(), "", place));
            case "yaml" -> all.add(new Code(Kind.YAML, block, "", place));
            case "" -> block.lines().forEach(line -> all.add(line(Kind.SETTING, line, place)));
            default -> {
                // code for another program
            }
        }
    }

    /** Splits a line into its code and its comment. */
    static Code line(Kind kind, String line, String place) {
        Matcher commented = COMMENTED.matcher(line);
        return commented.matches()
                ? new Code(kind, commented.group(1), commented.group(2), place)
                : new Code(kind, line, "", place);
    }

    /**
     * Returns the commands that {@link ManualTest} does not run, each with the test that covers it, or with the reason why no
     * test does.
     */
    static Map<String, String> runElsewhere() {
        Map<String, String> all = new LinkedHashMap<>();
        read(ROOT.resolve("it/src/test/resources/manual/run-elsewhere.txt"))
                .lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> line(Kind.SHELL, line, ""))
                .forEach(line -> all.put(line.text(), line.comment()));
        return all;
    }

    private static String read(Path file) {
        try {
            return Files.readString(file, StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
