package io.tidemark.pipeline.daemon.metrics;

import io.tidemark.pipeline.daemon.metrics.ClusterDetails.Fact;
import io.tidemark.pipeline.daemon.metrics.ClusterRow.Cell;
import io.tidemark.pipeline.daemon.metrics.Protection.Level;
import io.tidemark.pipeline.daemon.metrics.Protection.Problem;
import io.tidemark.pipeline.search.page.Markup;
import io.tidemark.pipeline.search.page.PageTime;
import io.tidemark.pipeline.search.page.RecoveryPage;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the service's page: one answer, and then a row for each cluster with its problems, the worst first. The rest is folded away. */
final class StatusPage {
    private final MapWatch.Page page;
    private final Instant now;
    private final List<Protection> all;

    StatusPage(MapWatch.Page page) {
        this.page = page;
        this.now = page.standing().at();
        this.all = Protection.of(page.standing(), page.damaged());
    }

    String html() {
        return RecoveryPage.live(Protection.headline(all) + " - Tidemark", out -> {
            headline(out);
            if (!all.isEmpty()) {
                out.open("div", "class", isUnfinished() ? "clusters unfinished" : "clusters");
                out.open("div", "class", "columns", "aria-hidden", "true")
                        .element("span", "Cluster")
                        .open("div");
                ClusterRow.COLUMNS.forEach(column -> out.element("span", column));
                out.close().close();
                all.forEach(one -> cluster(out, one));
                out.close();
            }
            expiries(out);
        });
    }

    /** Whether a reading is on its way. The script then asks again soon. */
    private boolean isUnfinished() {
        return page.maps().stream().anyMatch(map -> map.map() == null)
                || all.stream().flatMap(one -> one.problems().stream()).anyMatch(one -> one.command() == null);
    }

    private void headline(Markup out) {
        out.open("p", "class", "out-of-date", "role", "alert")
                .element("strong", "This page is out of date")
                .text("The service last answered ");
        PageTime.writeDistance(out, now, now);
        out.text(". Run ")
                .element("code", "tidemark daemon status")
                .text(" on its host.")
                .close();

        out.open(
                        "header",
                        "class",
                        "headline "
                                + style(
                                        all.isEmpty()
                                                ? Level.UNKNOWN
                                                : all.get(0).level()))
                .element("h1", Protection.headline(all))
                .open("p", "class", "soft");
        if (all.stream().map(Protection::level).distinct().count() > 1) {
            out.text(Stream.of(Level.values())
                    .filter(level -> Protection.count(all, level) > 0)
                    .map(level -> Protection.count(all, level) + " " + level)
                    .collect(Collectors.joining(", ", "", ". ")));
        }
        out.text("Updated on " + PageTime.inWords(now) + ".").close().close();
    }

    private void cluster(Markup out, Protection one) {
        String name = one.cluster().name();
        out.open("section", "class", "cluster", "id", "cluster-" + name).open("div", "class", "row");
        out.open("h2")
                .element("span", one.level(), "class", "verdict " + style(one.level()))
                .text(" ")
                .element("bdi", name)
                .close();
        out.open("dl", "class", "cells");
        List<Cell> cells = new ClusterRow(one, now).cells();
        for (int i = 0; i < cells.size(); i++) {
            cell(out, ClusterRow.COLUMNS.get(i), cells.get(i));
        }
        out.close().close();
        if (!one.problems().isEmpty()) {
            out.open("ul", "class", "problems");
            one.problems().forEach(problem -> problem(out, one, problem));
            out.close();
        }
        out.open("details").element("summary", "Details", "aria-label", "Details of " + name);
        details(out, ClusterDetails.of(page.standing(), one.cluster(), ClusterDetails.Reader.ANYBODY));
        page.maps().stream()
                .filter(map -> map.cluster().equals(name))
                .forEach(map -> RecoveryPage.writeMap(out, map, now));
        out.close().close();
    }

    private void cell(Markup out, String column, Cell cell) {
        ClusterRow.Read read = cell.read();
        boolean isStale = read != null && read.freshness() != ClusterRow.Freshness.CURRENT;
        out.open("div", "class", style(cell.tone()) + (isStale ? " stale" : ""))
                .element("dt", column)
                .open("dd")
                .open("strong");
        if (cell.value() instanceof ClusterRow.Moment moment) {
            PageTime.writeDistance(out, moment.at(), now);
        } else if (cell.value() instanceof ClusterRow.Length length) {
            out.text(PageTime.length(length.time()));
        } else if (cell.value() instanceof ClusterRow.Words words) {
            out.text(words.text());
        }
        out.close();
        if (read == null) {
            out.element("small", cell.note());
        } else {
            out.text(" ").element("span", cell.note()).open("small").text(isStale ? "old: read " : "read ");
            PageTime.writeDistance(out, read.at(), now);
            out.close();
        }
        out.close().close();
    }

    private static void problem(Markup out, Protection cluster, Problem problem) {
        out.open("li", "class", style(problem.level()))
                .element("b", problem.level())
                .text(" " + problem.sentence() + ".");
        if (problem.command() != null) {
            out.text(" Run ").element("code", cluster.hints().line(problem.command()));
        }
        if (problem.finding() != null) {
            out.text(" ").element("span", "[" + problem.finding().name() + "]", "class", "soft");
        }
        out.close();
    }

    private static void details(Markup out, List<Fact> facts) {
        out.open("dl", "class", "lines");
        for (Fact fact : facts) {
            if (fact.isTitle()) {
                out.close().element("h3", fact.text()).open("dl", "class", "lines");
            } else {
                out.open("div")
                        .element("dt", fact.what())
                        .element("dd", fact.text())
                        .close();
            }
        }
        out.close();
    }

    /** One that expires soon is also a problem of its clusters. */
    private void expiries(Markup out) {
        List<Standing.Expiry> sorted = page.standing().expiries().stream()
                .sorted(Comparator.comparing(Standing.Expiry::until))
                .toList();
        if (sorted.isEmpty()) {
            return;
        }
        out.open("details", "id", "expiries").element("summary", "Certificates and tokens (" + sorted.size() + ")");
        out.open("table").open("thead").open("tr");
        Stream.of("What", "Of", "Expires").forEach(heading -> out.element("th", heading, "scope", "col"));
        out.close().close().open("tbody");
        for (Standing.Expiry one : sorted) {
            out.open("tr")
                    .element("td", one.what())
                    .open("td")
                    .element("bdi", one.name())
                    .close()
                    .open("td");
            PageTime.writeDistance(out, one.until(), now);
            out.close().close();
        }
        out.close().close().close();
    }

    private static String style(Enum<?> kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }
}
