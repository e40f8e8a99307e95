package io.tidemark.pipeline.daemon.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.pipeline.base.config.Concern;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * An alert for a figure that does not exist never fires, and nobody notices. So the files in deploy/monitoring may use only
 * existing figures.
 */
final class MonitoringFilesTest {
    private static final Path ROOT = Path.of(System.getProperty("tidemark.root"));
    private static final Map<String, Figure> FIGURES =
            Arrays.stream(Figure.values()).collect(Collectors.toMap(Figure::title, Function.identity()));

    /** Labels that Prometheus itself adds to each figure. */
    private static final Set<String> OF_PROMETHEUS = Set.of("job", "instance");

    private static final Pattern SELECTED = Pattern.compile("\\b((?:tidemark|process)_\\w+|up)\\b(?:\\{([^}]*)})?");
    private static final Pattern MATCHER = Pattern.compile("(\\w+)\\s*(?:=~|!=|!~|=)\\s*\"[^\"]*\"");
    private static final Pattern GROUPED = Pattern.compile("\\b(?:by|on) ?\\(([^)]*)\\)");
    private static final Pattern SHOWN = Pattern.compile("\\{\\{ ?(?:\\$labels\\.)?(\\w+) ?}}");

    /** An expression, and the texts that show its labels. */
    private record Question(String expression, List<String> texts) {}

    private static List<Question> alerts() throws IOException {
        Object file = new Load(LoadSettings.builder().build())
                .loadFromString(Files.readString(ROOT.resolve("deploy/monitoring/alerts.yaml")));
        List<Question> questions = new ArrayList<>();
        for (Object group : (List<?>) ((Map<?, ?>) file).get("groups")) {
            for (Object entry : (List<?>) ((Map<?, ?>) group).get("rules")) {
                Map<?, ?> rule = (Map<?, ?>) entry;
                Map<?, ?> annotations = (Map<?, ?>) rule.get("annotations");
                assertThat(rule.get("alert").toString()).startsWith("Tidemark");
                assertThat(((Map<?, ?>) rule.get("labels")).get("severity")).isIn("critical", "warning");
                assertThat(annotations.keySet().stream().map(Object::toString))
                        .as("what " + rule.get("alert") + " says")
                        .containsExactly("summary", "description", "action");
                questions.add(new Question(
                        rule.get("expr").toString(),
                        annotations.values().stream().map(Object::toString).toList()));
            }
        }
        return questions;
    }

    private static List<Question> panels() throws IOException {
        JsonObject dashboard = JsonParser.parseString(
                        Files.readString(ROOT.resolve("deploy/monitoring/dashboard.json")))
                .getAsJsonObject();
        List<Question> questions = new ArrayList<>();
        for (JsonElement panel : dashboard.getAsJsonArray("panels")) {
            JsonArray targets = panel.getAsJsonObject().getAsJsonArray("targets");
            for (JsonElement target : targets == null ? new JsonArray() : targets) {
                JsonObject asked = target.getAsJsonObject();
                questions.add(new Question(
                        asked.get("expr").getAsString(),
                        List.of(asked.get("legendFormat").getAsString())));
            }
        }
        for (JsonElement variable : dashboard.getAsJsonObject("templating").getAsJsonArray("list")) {
            JsonElement definition = variable.getAsJsonObject().get("definition");
            if (definition != null) {
                questions.add(new Question(definition.getAsString(), List.of()));
            }
        }
        return questions;
    }

    private static void requireKnown(Question question) {
        Set<String> labels = new TreeSet<>(OF_PROMETHEUS);
        Matcher selected = SELECTED.matcher(question.expression());
        int figures = 0;
        while (selected.find()) {
            figures++;
            Set<String> own = new TreeSet<>(OF_PROMETHEUS);
            if (!selected.group(1).equals("up")) {
                assertThat(FIGURES).as(question.expression()).containsKey(selected.group(1));
                own.addAll(FIGURES.get(selected.group(1)).labels());
            }
            String matchers = selected.group(2) == null ? "" : selected.group(2);
            assertThat(found(MATCHER, matchers)).as(question.expression()).isSubsetOf(own);
            labels.addAll(own);
        }
        assertThat(figures).as(question.expression()).isPositive();
        Set<String> grouped = found(GROUPED, question.expression()).stream()
                .flatMap(list -> Arrays.stream(list.split(", *")))
                .collect(Collectors.toSet());
        assertThat(grouped).as(question.expression()).isSubsetOf(labels);
        for (String text : question.texts()) {
            assertThat(found(SHOWN, text)).as(text).isSubsetOf(labels);
        }
    }

    private static Set<String> found(Pattern pattern, String text) {
        Set<String> found = new TreeSet<>();
        for (Matcher matcher = pattern.matcher(text); matcher.find(); ) {
            found.add(matcher.group(1));
        }
        return found;
    }

    @Test
    void alerts_useOnlyExistingFiguresAndLabels() throws IOException {
        assertThat(alerts()).hasSizeGreaterThan(10).allSatisfy(MonitoringFilesTest::requireKnown);
    }

    @Test
    void dashboard_usesOnlyExistingFiguresAndLabels() throws IOException {
        assertThat(panels()).hasSizeGreaterThan(15).allSatisfy(MonitoringFilesTest::requireKnown);
    }

    /** The table in docs/operate/monitoring.md must list the figures with the same texts. */
    @Test
    void documentation_hasEachFigure() throws IOException {
        String table = Arrays.stream(Figure.values())
                .map(figure -> "| `" + figure.title() + "` | " + String.join(", ", figure.labels()) + " | "
                        + figure.help() + " |")
                .collect(Collectors.joining("\n"));

        assertThat(Files.readString(ROOT.resolve("docs/reference/metrics.md"))).contains(table);
    }

    /** If this fails, copy the table from its message into the page. */
    @Test
    void documentation_hasEachFinding() throws IOException {
        String table = Arrays.stream(Concern.values())
                .map(one -> "| `" + one + "`" + (one.canBeSilenced() ? " ¹" : "") + " | " + one.sentence() + " | "
                        + switch (one.seen()) {
                            case BY_ALL -> "all";
                            case BY_ASKING -> "`check`, service";
                            case BY_SERVICE -> "service";
                        }
                        + " | `" + String.join(" ", one.command("NAME").words()) + "` |")
                .collect(Collectors.joining("\n"));

        assertThat(Files.readString(ROOT.resolve("docs/operate/findings.md"))).contains(table);
    }
}
