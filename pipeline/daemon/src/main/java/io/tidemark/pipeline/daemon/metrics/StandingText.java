package io.tidemark.pipeline.daemon.metrics;

import io.tidemark.pipeline.daemon.metrics.ClusterDetails.Fact;
import io.tidemark.pipeline.daemon.metrics.ClusterRow.Cell;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Writes a {@link Standing} for a terminal, in the order of the page: the answer, the problems, a row for each cluster, and the rest. */
record StandingText(Standing standing) {

    List<String> lines() {
        List<Protection> all = Protection.of(standing, List.of());
        List<String> lines = new ArrayList<>(List.of(Protection.headline(all) + "."));
        for (Protection one : all) {
            one.problems()
                    .forEach(problem -> lines.add(String.format(
                            Locale.ROOT,
                            "%-7s  %s: %s",
                            problem.level(),
                            one.cluster().name(),
                            one.hints().in(problem.forTheOwner()))));
        }
        lines.add("");
        if (standing.range() == HostMetrics.Range.EVERYTHING && !all.isEmpty()) {
            lines.addAll(table(all));
            lines.add("");
        }
        for (Protection one : all) {
            lines.add("cluster " + one.cluster().name());
            ClusterDetails.of(standing, one.cluster(), ClusterDetails.Reader.OWNER)
                    .forEach(fact -> lines.add(one.hints().in(line(fact))));
            lines.add("");
        }
        standing.expiries().stream()
                .min(Comparator.comparing(Standing.Expiry::until))
                .ifPresent(first -> lines.add("expires next     " + first.what() + " of \"" + first.name() + "\" at "
                        + ClusterDetails.at(first.until())
                        + (standing.expiries().size() > 1
                                ? "; --json lists all " + standing.expiries().size()
                                : "")));
        return lines;
    }

    private static String line(Fact fact) {
        return switch (fact.of()) {
            case CLUSTER -> String.format(Locale.ROOT, "  %-11s %s", fact.what(), fact.text());
            case REPOSITORY ->
                fact.isTitle()
                        ? "  " + fact.text()
                        : String.format(Locale.ROOT, "    %-9s %s", fact.what(), fact.text());
        };
    }

    private List<String> table(List<Protection> all) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of(
                "CLUSTER", "VERDICT", "WINDOW", "LAST COMMIT", "LAST BACKUP", "NEXT BACKUP", "REHEARSAL", "READ"));
        for (Protection one : all) {
            List<Cell> cells = new ClusterRow(one, standing.at()).cells();
            List<String> row =
                    new ArrayList<>(List.of(one.cluster().name(), one.level().name()));
            cells.forEach(cell -> row.add(words(cell.value())));
            Cell rehearsal = cells.get(cells.size() - 1);
            if (!rehearsal.note().isEmpty()) {
                row.set(row.size() - 1, words(rehearsal.value()) + ", " + rehearsal.note());
            }
            row.add(read(cells));
            rows.add(row);
        }
        int[] widths = IntStream.range(0, rows.get(0).size())
                .map(column -> rows.stream()
                        .mapToInt(row -> row.get(column).length())
                        .max()
                        .orElse(0))
                .toArray();
        return rows.stream()
                .map(row -> IntStream.range(0, widths.length)
                        .mapToObj(column -> row.get(column)
                                + " ".repeat(widths[column] - row.get(column).length()))
                        .collect(Collectors.joining("  "))
                        .stripTrailing())
                .toList();
    }

    /** A row has room for one age, so it shows that of its least fresh figure. */
    private String read(List<Cell> cells) {
        return cells.stream()
                .flatMap(cell -> Stream.ofNullable(cell.read()))
                .max(Comparator.comparing(ClusterRow.Read::freshness)
                        .thenComparing(ClusterRow.Read::at, Comparator.reverseOrder()))
                .map(read ->
                        distance(read.at()) + (read.freshness() == ClusterRow.Freshness.CURRENT ? "" : ", OUT OF DATE"))
                .orElse("never");
    }

    private String words(ClusterRow.Value value) {
        if (value instanceof ClusterRow.Moment moment) {
            return distance(moment.at());
        }
        return value instanceof ClusterRow.Length length
                ? WaitingWal.time(length.time())
                : ((ClusterRow.Words) value).text();
    }

    private String distance(Instant moment) {
        Duration since = Duration.between(moment, standing.at());
        return since.toSeconds() < -1
                ? "in " + WaitingWal.time(since.negated())
                : WaitingWal.time(since.abs()) + " ago";
    }
}
