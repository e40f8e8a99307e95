package io.tidemark.pipeline.cli.info;

import io.tidemark.pipeline.catalog.holdings.Inventory;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.catalog.holdings.RootInfo.State;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Timeline;
import io.tidemark.pipeline.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.catalog.pack.LiveBytes;
import io.tidemark.pipeline.catalog.rehearsal.Rehearsal;
import io.tidemark.pipeline.cli.text.Amounts;
import io.tidemark.pipeline.cli.text.TextTable;
import io.tidemark.pipeline.engine.console.Printable;
import io.tidemark.pipeline.engine.operation.report.Answer;
import io.tidemark.pipeline.engine.operation.report.InfoOperation.Contents;
import io.tidemark.pipeline.inspect.find.Recoverable;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The short form of {@code info}: the recovery window, sizes, and a table of backups. It has no words for problems, so it exists only
 * for repositories about which {@link InfoText} would report nothing unusual.
 */
final class InfoOverview {
    private static final DateTimeFormatter SECONDS =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private InfoOverview() {}

    /** A repository that has one system, which can be restored, and no problem. */
    private record Healthy(
            Answer<Contents> answer,
            Contents contents,
            Inventory system,
            Recoverable moments,
            Instant from,
            Instant until) {
        String window() {
            // The beginning is rounded up and the end down, so that a restore accepts both as they are printed.
            Instant first = from.plusNanos(999_999_999).truncatedTo(ChronoUnit.SECONDS);
            return first.isAfter(until)
                    ? "to " + until
                    : "from " + SECONDS.format(first) + " to " + SECONDS.format(until);
        }
    }

    /** Returns empty if any repository has something unusual, which only the long form can show. */
    static Optional<List<String>> lines(String cluster, List<Answer<Contents>> answers, Instant now) {
        List<Healthy> all =
                answers.stream().flatMap(answer -> healthy(answer).stream()).toList();
        if (all.isEmpty() || all.size() < answers.size()) {
            return Optional.empty();
        }
        Healthy first = all.get(0);
        Duration age = Duration.between(first.until(), now);
        List<String> lines = new ArrayList<>();
        lines.add(cluster + ": OK, recoverable " + first.window()
                + (age.isNegative() ? "" : " (" + WaitingWal.time(age) + " ago)"));
        for (Healthy one : all) {
            lines.add("");
            lines.add("repository \"" + one.answer().repository().name() + "\"  "
                    + Printable.of(one.answer().location()));
            if (!one.window().equals(first.window())) {
                lines.add("  recovery    " + one.window());
            }
            lines.add("  size        " + size(one));
            InfoText.add(lines, one.contents().rehearsals());
            one.moments()
                    .restorePoints()
                    .forEach(point -> lines.add(
                            "  point       " + point.time() + "  " + Printable.of(String.join("", point.names()))));
            lines.add("");
            table(one.system().backups()).forEach(line -> lines.add("  " + line.stripTrailing()));
        }
        lines.add("");
        lines.add("Each backup restores alone. ADDED is what it did not share with earlier ones.");
        return Optional.of(lines);
    }

    private static Optional<Healthy> healthy(Answer<Contents> answer) {
        Contents contents = answer.result();
        if (contents == null || contents.info().systems().size() != 1) {
            return Optional.empty();
        }
        Inventory system = contents.info().systems().get(0);
        Recoverable moments = contents.recoverable().get(system.system());
        Instant from = moments == null ? null : moments.from();
        Instant until = moments == null ? null : moments.until();
        if (moments == null || from == null || until == null) {
            return Optional.empty();
        }
        Rehearsal rehearsal = contents.rehearsals().last();
        boolean isHealthy = moments.problem().isEmpty()
                && moments.timelines().abandoned().isEmpty()
                && (rehearsal == null || rehearsal.equals(contents.rehearsals().lastPassed()))
                && system.damage().isEmpty()
                && system.rivals() == 0
                && system.timelines().stream().allMatch(InfoOverview::isWhole)
                && system.backups().stream().noneMatch(backup -> backup.state() == State.UNREADABLE);
        return isHealthy ? Optional.of(new Healthy(answer, contents, system, moments, from, until)) : Optional.empty();
    }

    private static boolean isWhole(Timeline timeline) {
        return timeline.gaps().isEmpty() && timeline.missing() == 0 && timeline.asFound() == 0 && timeline.again() == 0;
    }

    private static String size(Healthy one) {
        LiveBytes.Total packs = one.contents().packs().get(one.system().system());
        long wal = one.system().timelines().stream()
                .mapToLong(Timeline::storedBytes)
                .sum();
        return "WAL " + Amounts.size(wal)
                + (packs == null
                        ? ""
                        : "; backups " + Amounts.size(packs.liveBytes()) + " live, " + Amounts.size(packs.deadBytes())
                                + " dead");
    }

    private static List<String> table(List<Backup> backups) {
        TextTable table = new TextTable("BACKUP", "FINISHED", "TIMELINE", "ADDED", "NOTE");
        for (Backup backup : backups) {
            Header header = backup.header();
            if (backup.state() != State.REMOVED && backup.state() != State.ABANDONED) {
                table.row(
                        backup.label().value(),
                        header == null ? "" : SECONDS.format(header.stop().time()),
                        header == null ? "" : Long.toString(header.timeline().number()),
                        Amounts.size(backup.storedBytes()),
                        note(backup));
            }
        }
        return table.lines();
    }

    private static String note(Backup backup) {
        if (backup.state() == State.UNFINISHED) {
            return "running or interrupted";
        }
        return backup.held() ? "held" : backup.expiring() == null ? "" : "expired";
    }
}
