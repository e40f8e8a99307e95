package io.tidemark.pipeline.cli.info;

import java.util.ArrayList;
import io.tidemark.pipeline.search.timeline.Evidence;
import java.util.List;
import io.tidemark.pipeline.runtime.report.Printable;
import java.time.ZoneId;
/** Writes the report of {@code timeline} for a period as text: first the counts, the keys and the limits, then the events. */
final class EvidenceText {

    private EvidenceText() {}

    static List<String> lines(Evidence evidence, ZoneId zone) {
        List<String> lines = new ArrayList<>();
        lines.add("cluster " + evidence.cluster() + ", repository \"" + evidence.repository() + "\", from "
                + Evidence.time(evidence.from(), zone) + " to " + Evidence.time(evidence.to(), zone));
        evidence.sections().forEach(section -> lines.add("  " + section.title() + ": " + section.summary()));
        lines.add("  Tables that pg_tde does not encrypt: " + evidence.tables());
        add(lines, "Where the keys are", evidence.keys());
        add(lines, "What this report cannot know", evidence.unknown());
        for (Evidence.Section section : evidence.sections()) {
            add(lines, section.title(), section.events().stream()
                    .map(event -> Evidence.when(event, zone) + "  " + event.subject() + "  " + event.detail())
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
