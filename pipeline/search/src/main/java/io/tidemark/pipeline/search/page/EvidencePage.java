package io.tidemark.pipeline.search.page;

import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.repository.catalog.journal.JournalEntry;
import io.tidemark.pipeline.search.timeline.Evidence;
import java.util.List;
import java.util.stream.Collectors;

/** Writes the {@link Evidence} as a page that prints well. */
public final class EvidencePage {

    private EvidencePage() {}

    public static String file(List<Evidence> all) {
        String clusters = all.stream().map(Evidence::cluster).distinct().collect(Collectors.joining(", "));
        return RecoveryPage.page(
                "file evidence",
                "Backups of " + clusters,
                "Written by Tidemark.",
                out -> all.forEach(one -> write(out, one)));
    }

    private static void write(Markup out, Evidence evidence) {
        out.open("section", "class", "repository").element("h1", "Backups of " + evidence.cluster());
        out.element(
                "p",
                "From " + HostTime.spaced(evidence.from()) + " to " + HostTime.spaced(evidence.to())
                        + ". Repository \"" + evidence.repository() + "\", read at "
                        + HostTime.spaced(evidence.at()) + ".",
                "class",
                "soft");
        out.open("dl", "class", "facts");
        evidence.sections()
                .forEach(section -> out.open("div")
                        .element("dt", section.title())
                        .open("dd")
                        .element("strong", section.summary())
                        .close()
                        .close());
        out.close();
        list(out, "Where the keys are", evidence.keys());
        out.element("h2", "Tables that pg_tde does not encrypt").element("p", evidence.tables());
        list(out, "What this report cannot know", evidence.unknown());
        evidence.sections().stream()
                .filter(section -> !section.events().isEmpty())
                .forEach(section -> table(out, section));
        out.close();
    }

    private static void list(Markup out, String title, List<String> lines) {
        out.element("h2", title).open("ul");
        lines.forEach(line -> out.element("li", line));
        out.close();
    }

    private static void table(Markup out, Evidence.Section section) {
        out.element("h2", section.title()).open("table").open("thead").open("tr");
        out.element("th", "Time")
                .element("th", "What")
                .element("th", "Result")
                .close()
                .close()
                .open("tbody");
        for (JournalEntry event : section.events()) {
            out.open("tr", "class", event.good() ? "" : "problem").element("td", Evidence.when(event));
            out.open("td").element("bdi", event.subject()).close();
            out.open("td").element("bdi", event.detail()).close().close();
        }
        out.close().close();
    }
}
