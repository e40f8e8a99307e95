package io.tidemark.pipeline.daemon.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The text that Prometheus receives. */
final class ExpositionTest {
    private static final String TEXT = "text/plain; version=0.0.4; charset=utf-8";
    private static final Pattern NAME = Pattern.compile("(?m)^([a-z_]+)(?:\\{([^}]*)})? ");

    private final Exposition exposition = new Exposition();

    @Test
    void everyKnownFigure_isShownWithItsNameAndLabels() {
        String shown = exposition.of(Standings.whole(), TEXT);

        Set<String> names = new TreeSet<>();
        Matcher lines = NAME.matcher(shown);
        while (lines.find()) {
            String labels = lines.group(2) == null ? "" : lines.group(2).replaceAll("=\"[^\"]*\"", "");
            names.add(lines.group(1) + " " + new TreeSet<>(Arrays.asList(labels.split(","))));
        }
        assertThat(names)
                .isEqualTo(Arrays.stream(Figure.values())
                        .map(figure -> figure.title() + " "
                                + (figure.labels().isEmpty() ? Set.of("") : new TreeSet<>(figure.labels())))
                        .collect(Collectors.toCollection(TreeSet::new)));
    }

    @Test
    void values_areThoseOfTheStanding() {
        assertThat(exposition.of(Standings.whole(), TEXT))
                .contains("# TYPE tidemark_archived_files_total counter")
                .contains("tidemark_archived_files_total{cluster=\"main\",repository=\"local\"} 40")
                .contains("tidemark_wal_oldest_waiting_seconds{cluster=\"main\"} 42")
                .contains("tidemark_wal_disk_lasts_seconds{cluster=\"main\"} 18432")
                .contains("tidemark_archive_errors_total{cluster=\"main\",kind=\"store\",repository=\"local\"} 1")
                .contains("tidemark_archive_errors_total{cluster=\"main\",kind=\"keys\",repository=\"local\"} 0")
                .contains("tidemark_survey_success{cluster=\"main\",repository=\"paris\"} 0");
    }

    @Test
    void figureThatIsNoLongerKnown_disappears() {
        exposition.of(Standings.whole(), TEXT);

        String shown = exposition.of(Standings.of(List.of()), TEXT);

        assertThat(shown).contains("tidemark_wal_waiting_files").doesNotContain("repository=");
    }

    @Test
    void openMetrics_endsWithItsEndMark() {
        assertThat(exposition.of(Standings.whole(), "application/openmetrics-text; version=1.0.0; charset=utf-8"))
                .endsWith("# EOF\n");
    }
}
