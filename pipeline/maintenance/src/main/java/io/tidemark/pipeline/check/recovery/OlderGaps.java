package io.tidemark.pipeline.check.recovery;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.catalog.holdings.Inventory;
import io.tidemark.pipeline.catalog.holdings.RootInfo;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Gap;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Timeline;
import io.tidemark.pipeline.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.store.CheckedRepository;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Finds gaps in the WAL that do not prevent a restore to now, but to moments in the past. WAL that has expired does not count
 * as a gap.
 */
final class OlderGaps {
    private OlderGaps() {}

    /** @param told the first segments of gaps that were already reported */
    static List<Finding> of(String probe, CheckedRepository checked, RootInfo info, List<WalSegmentName> told) {
        List<Finding> findings = new ArrayList<>();
        for (Inventory system : info.systems()) {
            for (Timeline timeline : system.timelines()) {
                List<Gap> gaps = timeline.gaps().stream()
                        .filter(gap -> !told.contains(gap.first()) && matters(system, timeline, gap))
                        .toList();
                if (!gaps.isEmpty()) {
                    long segments = gaps.stream().mapToLong(Gap::segments).sum();
                    findings.add(Finding.warning(
                            probe,
                            checked + ": timeline " + timeline.timeline().number() + " lacks " + segments
                                    + (segments == 1 ? " WAL segment, " : " WAL segments, the first is ")
                                    + gaps.get(0).first() + ": no restore from an earlier backup gets past it",
                            "only the time between that segment and the next backup is lost. tidemark copy --to "
                                    + checked.name() + " brings the segments if another repository has them"));
                }
            }
        }
        return findings;
    }

    /**
     * Returns whether a gap matters. A gap before the oldest backup does not prevent any restore. If there is no backup yet,
     * every gap is reported.
     */
    private static boolean matters(Inventory system, Timeline timeline, Gap gap) {
        List<ManifestLine.Header> headers = system.backups().stream()
                .map(Backup::header)
                .filter(Objects::nonNull)
                .toList();
        return headers.isEmpty()
                || headers.stream()
                        .anyMatch(header -> header.timeline().compareTo(timeline.timeline()) < 0
                                || header.timeline().equals(timeline.timeline())
                                        && header.redo()
                                                .isBefore(gap.last()
                                                        .end(header.cluster().segmentSize())));
    }

    /** Describes the gap that begins with this segment, for people. */
    static String named(RootInfo info, WalSegmentName first) {
        return info.systems().stream()
                .flatMap(system -> system.timelines().stream())
                .flatMap(timeline -> timeline.gaps().stream())
                .filter(gap -> gap.first().equals(first))
                .findFirst()
                .map(gap -> gap.segments() == 1
                        ? "segment " + first
                        : gap.segments() + " segments, " + first + " to " + gap.last())
                .orElse("from segment " + first + " on");
    }
}
