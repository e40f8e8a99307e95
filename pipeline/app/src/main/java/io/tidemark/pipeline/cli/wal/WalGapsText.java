package io.tidemark.pipeline.cli.wal;

import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.stops.GapCause;
import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.search.gaps.GapReport;
import io.tidemark.pipeline.search.gaps.WalGap;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The text of {@code wal gaps} for one repository. */
final class WalGapsText {
    private final String repository;
    private final @Nullable GapReport report;
    private final ZoneId here;

    /** @param report null if the repository has no WAL */
    WalGapsText(String repository, @Nullable GapReport report, ZoneId here) {
        this.repository = repository;
        this.report = report;
        this.here = here;
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        String where = "repository \"" + repository + '"';
        if (report == null) {
            lines.add(where + " has no WAL of this cluster");
            return lines;
        }
        lines.add(where
                + (report.gaps().isEmpty()
                        ? ": no WAL is missing"
                        : ": WAL is missing in " + report.gaps().size()
                                + (report.gaps().size() == 1 ? " place" : " places")));
        report.gaps().forEach(gap -> add(lines, gap));
        if (report.more() > 0) {
            lines.add("  and " + Plural.of(report.more(), "more segment") + ", elsewhere");
        }
        if (report.closed() > 0) {
            lines.add("  " + report.closed()
                    + (report.closed() == 1 ? " segment is" : " segments are")
                    + " stored, but still encrypted by pg_tde: `tidemark wal convert` decrypts them");
        }
        WalGap blocking = report.blocking();
        if (blocking != null) {
            lines.add("  no restore can reach the newest moment until you take a new backup: `tidemark backup`");
            if (blocking.cause() == GapCause.MISSING || blocking.cause() == GapCause.EXPIRED) {
                lines.add("  if another repository has the missing segments: "
                        + ShownCommand.of("copy", "--to", repository));
            }
        }
        return lines;
    }

    private void add(List<String> lines, WalGap gap) {
        lines.add("  timeline " + gap.first().timeline().number() + ": "
                + (gap.segments() == 1
                        ? "segment " + gap.first()
                        : gap.segments() + " segments, " + gap.first() + " to " + gap.last())
                + switch (gap.cause()) {
                    case EXPIRED -> ", expired";
                    case MISSING -> ", lost";
                    case DAMAGED -> ", damaged";
                    case MINIMAL, BREAK, UNREADABLE -> ", " + gap.cause().words();
                });
        Instant lastCommit = gap.lastCommit();
        lines.add("    last commit before it  "
                + (lastCommit == null ? "none in the archive" : TargetTime.in(lastCommit, here)));
        lines.add("    backup before it       " + backup(gap.before()));
        lines.add("    backup after it        " + backup(gap.after()));
        lines.add("    cannot be restored     " + lost(gap));
    }

    private static String backup(@Nullable BackupLabel label) {
        return label == null ? "none" : label.value();
    }

    private String lost(WalGap gap) {
        WalGap.Lost lost = gap.lost();
        if (lost == null) {
            return "nothing, because there is no backup before the gap";
        }
        Instant to = lost.to();
        return "moments after " + TargetTime.in(lost.from(), here)
                + (to != null
                        ? " and before " + TargetTime.in(to, here)
                        : gap.equals(report == null ? null : report.blocking())
                                ? ", until now"
                                : ", up to the end of that timeline");
    }

    private record Shown(
            String repository,
            List<ShownGap> gaps,
            @Json.Inline @Nullable Totals totals) {}

    private record Totals(SystemIdentifier system, long moreSegments, long asFound, boolean newestCanBeRestored) {}

    private record ShownGap(
            long timeline,
            @Json.Inline WalGap gap,
            @Nullable Instant lostFrom,
            @Nullable Instant lostTo) {
        static ShownGap of(WalGap gap) {
            WalGap.Lost lost = gap.lost();
            return new ShownGap(
                    gap.first().timeline().number(),
                    gap,
                    lost == null ? null : lost.from(),
                    lost == null ? null : lost.to());
        }
    }

    Record json() {
        return report == null
                ? new Shown(repository, List.of(), null)
                : new Shown(
                        repository,
                        report.gaps().stream().map(ShownGap::of).toList(),
                        new Totals(report.system(), report.more(), report.closed(), report.blocking() == null));
    }
}
