package io.tidemark.pipeline.cli.info;

import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.cli.console.Console;
import io.tidemark.pipeline.cli.text.Amounts;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.search.timeline.LaneRow;
import io.tidemark.pipeline.search.timeline.LaneRow.Kind;
import io.tidemark.pipeline.search.timeline.RecoveryMap;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Fork;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Lane;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Span;
import io.tidemark.pipeline.search.timeline.RepositoryMap;
import io.tidemark.pipeline.search.timeline.RestoreLines;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Writes the report of {@code timeline} as text: first which moments can be restored, then the events of each timeline in the
 * order of time.
 */
final class TimelineText {

    private TimelineText() {}

    static void print(RepositoryMap repository, Console console) {
        summary(repository).forEach(console.out()::println);
        RecoveryMap map = repository.map();
        if (map != null) {
            lanes(map, new RestoreLines(repository.hints(), map))
                    .forEach(console.verbatim().out()::println);
        }
    }

    private static List<String> summary(RepositoryMap repository) {
        List<String> lines = new ArrayList<>();
        lines.add("cluster " + repository.cluster() + ", repository \"" + repository.repository() + "\"");
        RecoveryMap map = repository.map();
        if (map == null) {
            lines.add("  " + Printable.of(String.valueOf(repository.problem())));
            return lines;
        }
        lines.addAll(answer(map));
        map.production().warning().ifPresent(warning -> lines.add("  WARNING          " + warning));
        map.lastCommit()
                .ifPresent(commit -> lines.add("  last commit      " + HostTime.spaced(commit) + ", "
                        + Amounts.time(Duration.between(commit, map.at()).abs()) + " ago"));
        map.damage().forEach(damage -> lines.add("  DAMAGED          " + Printable.of(damage)));
        map.doubts().forEach(doubt -> lines.add("  not known        " + Printable.of(doubt.toString())));
        return lines;
    }

    private static List<String> lanes(RecoveryMap map, RestoreLines commands) {
        List<String> lines = new ArrayList<>();
        for (Lane lane : map.lanes()) {
            lines.add("");
            lines.add(title(map, lane));
            for (LaneRow row : LaneRow.of(commands, lane)) {
                if (row.kind() != Kind.RESTORABLE || row.command().isEmpty()) {
                    lines.add(line(row, row.until()));
                    continue;
                }
                // A span may have several rows, one for each command. The text shows no commands, so it prints one
                // line for the span.
                lane.spans().stream()
                        .filter(span -> span.from().equals(row.at()))
                        .forEach(span -> lines.add(line(row, span.until())));
            }
        }
        return lines;
    }

    private static List<String> answer(RecoveryMap map) {
        Optional<Span> newest = map.newest();
        if (newest.isEmpty()) {
            return List.of(
                    map.lanes().isEmpty()
                            ? "  nothing is archived or backed up yet"
                            : "  can be restored  NOTHING on the newest timeline: run `tidemark backup`");
        }
        return List.of("  can be restored  every moment from "
                + HostTime.spaced(RecoveryWindow.firstSecond(
                        newest.get().from(), newest.get().until())) + " to "
                + HostTime.spaced(newest.get().until()));
    }

    private static String title(RecoveryMap map, Lane lane) {
        Fork fork = lane.fork();
        return "timeline " + lane.timeline().number()
                + (map.hasManySystems() ? " of system " + map.production().describe(lane.system()) : "")
                + (map.isAbandoned(lane) ? " (abandoned)" : "")
                + (fork == null
                        ? ""
                        : ", continues from timeline " + fork.parent().number() + " at " + HostTime.spaced(fork.left())
                                + (fork.promoted().equals(fork.left())
                                        ? ""
                                        : ", promoted at " + HostTime.spaced(fork.promoted())));
    }

    private static String line(LaneRow row, @Nullable Instant until) {
        return "  " + HostTime.spaced(row.at())
                + (until == null
                        ? " ".repeat((" to " + HostTime.spaced(row.at())).length())
                        : " to " + HostTime.spaced(until))
                + "  " + String.format(Locale.ROOT, "%-15s", row.kind()) + "  " + Printable.of(row.detail());
    }
}
