package io.tidemark.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Readers who follow a link of README.md, of a page under {@code docs} or of a message find what it promises. */
final class ManualLinksTest {
    private static final Path ROOT = Path.of(System.getProperty("tidemark.root"));
    private static final Pattern FENCED = Pattern.compile("(?ms)^ *```.*?^ *```$");
    private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");
    private static final Pattern PAGE = Pattern.compile("(?<![\\w/])docs/[\\w/-]+\\.md");
    private static final Pattern HEADLINE = Pattern.compile("\\*\\*[0-9.]+( m?s)?\\*\\*");

    private static List<Path> files(String directory, String... endings) throws IOException {
        try (Stream<Path> files = Files.walk(ROOT.resolve(directory))) {
            return files.filter(file -> Stream.of(endings).anyMatch(file.toString()::endsWith))
                    .toList();
        }
    }

    /** Without blocks of code, in which a comment looks like a heading. */
    private static String prose(Path page) {
        try {
            return FENCED.matcher(Files.readString(page)).replaceAll("");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The names that GitHub gives to the headings of a page. */
    private static Set<String> anchors(Path page) {
        Set<String> anchors = new HashSet<>();
        Map<String, Integer> seen = new HashMap<>();
        for (Matcher heading = HEADING.matcher(prose(page)); heading.find(); ) {
            String name = heading.group(1)
                    .toLowerCase(Locale.ROOT)
                    .replaceAll("[^\\p{L}\\p{N}_ -]", "")
                    .replace(' ', '-');
            int before = seen.merge(name, 1, Integer::sum) - 1;
            anchors.add(before == 0 ? name : name + "-" + before);
        }
        return anchors;
    }

    private static boolean leadsSomewhere(Path page, String link) {
        String[] parts = link.split("#", 2);
        Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]).normalize();
        return Files.exists(target) && (parts.length == 1 || anchors(target).contains(parts[1]));
    }

    @Test
    void everyRelativeLink_leadsToAFileAndAHeadingThatExist() throws IOException {
        List<Path> pages = new ArrayList<>(files("docs", ".md"));
        pages.addAll(List.of(ROOT.resolve("README.md"), ROOT.resolve("CONTRIBUTING.md")));
        List<String> broken = new ArrayList<>();
        int followed = 0;
        for (Path page : pages) {
            for (Matcher link = LINK.matcher(prose(page)); link.find(); followed++) {
                if (!link.group(1).contains("://") && !leadsSomewhere(page, link.group(1))) {
                    broken.add(ROOT.relativize(page) + ": " + link.group(1));
                }
            }
        }

        assertThat(broken).isEmpty();
        assertThat(followed).isGreaterThan(50);
    }

    @Test
    void everyPageThatTheProductNames_exists() throws IOException {
        List<Path> sources = new ArrayList<>(files("pipeline", ".java"));
        sources.removeIf(file -> !ROOT.relativize(file).toString().contains("/src/main/"));
        for (String directory : List.of("bin", "client", "monitoring", "systemd")) {
            sources.addAll(files("deploy/" + directory, ""));
        }
        Set<String> named = new HashSet<>();
        for (Path source : sources) {
            if (Files.isRegularFile(source)) {
                PAGE.matcher(Files.readString(source)).results().forEach(page -> named.add(page.group()));
            }
        }

        assertThat(named)
                .isNotEmpty()
                .allSatisfy(page -> assertThat(ROOT.resolve(page)).exists());
    }

    /** The README shows a few figures of the benchmark, and no others. */
    @Test
    void headlineFigures_areThoseOfTheBenchmark() throws IOException {
        String benchmark = Files.readString(ROOT.resolve("deploy/bench/README.md"));

        assertThat(HEADLINE.matcher(Files.readString(ROOT.resolve("README.md"))).results())
                .isNotEmpty()
                .allSatisfy(figure -> assertThat(benchmark).contains(figure.group()));
    }
}
