package io.tidemark.pipeline.cli.info;

import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.search.timeline.Evidence;
import java.util.ArrayList;
import java.util.List;

/** Writes the report of {@code timeline} for a period as text: first the counts, the keys and the limits, then the events. */
final class EvidenceText {

    private EvidenceText() {}

    static List<String> lines(Evidence evidence) {
        List<String> lines = new ArrayList<>();
        lines.add("cluster " + evidence.cluster() + ", repository \"" + evidence.repository() + "\", from "
                + HostTime.spaced(evidence.from()) + " to " + HostTime.spaced(evidence.to()));
        evidence.sections().forEach(section -> lines.add("  " + section.title() + ": " + section.summary()));
        lines.add("  Tables that pg_tde does not encrypt: " + evidence.tables());
        add(lines, "Where the keys are", evidence.keys());
        add(lines, "What this report cannot know", evidence.unknown());
        for (Evidence.Section section : evidence.sections()) {
            add(
                    lines,
                    section.title(),
                    section.events().stream()
                            .map(event -> Evidence.when(event) + "  " + event.subject() + "  " + event.detail())
                            .toList());
        }
        return lines.stream().map(Printable::of).toList();
    }

    private static void add(List<String> lines, String title, List<String> some) {
        if (!some.isEmpty()) {
            lines.addAll(List.of("", title));
            some.forEach(line -> lines.add("  " + line));
        }
    }
}
