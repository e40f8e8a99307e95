package io.tidemark.pipeline.cli.info;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.check.InfoOperation.Contents;
import io.tidemark.pipeline.cli.text.Amounts;
import io.tidemark.pipeline.cli.text.TextTable;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.State;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.Timeline;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.pack.LiveBytes;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.search.Answer;
import io.tidemark.pipeline.search.find.Recoverable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The short form of {@code info}: sizes and a table of backups. It is for repositories in which {@link InfoStatus} has found nothing unusual, so
 * each has one system, which can be restored.
 */
final class InfoOverview {

    private InfoOverview() {}

    static List<String> lines(List<Answer<Contents>> answers, ClusterHints hints) {
        List<String> lines = new ArrayList<>();
        boolean windowsDiffer = answers.stream()
                        .map(answer ->
                                InfoStatus.window(requireNonNull(moments(answer).span())))
                        .distinct()
                        .count()
                > 1;
        for (Answer<Contents> answer : answers) {
            Contents contents = requireNonNull(answer.result());
            Inventory system = production(contents);
            lines.add("");
            lines.add("repository \"" + answer.repository().name() + "\"  " + Printable.of(answer.location()));
            if (windowsDiffer) {
                lines.add("  recovery    "
                        + InfoStatus.window(requireNonNull(moments(answer).span())));
            }
            lines.add("  size        " + size(system, contents.packs().get(system.system())));
            InfoText.add(lines, contents.rehearsals(), hints);
            moments(answer)
                    .restorePoints()
                    .forEach(point -> lines.add("  point       " + HostTime.exact(point.time()) + "  "
                            + Printable.of(String.join("", point.names()))));
            lines.add("");
            table(system, contents.notes()).forEach(line -> lines.add("  " + line.stripTrailing()));
        }
        lines.add("");
        lines.add("Each backup restores alone. ADDED is what it did not share with earlier ones.");
        return lines;
    }

    private static Recoverable moments(Answer<Contents> answer) {
        Contents contents = requireNonNull(answer.result());
        return requireNonNull(contents.recoverable().get(production(contents).system()));
    }

    private static Inventory production(Contents contents) {
        return contents.production().among(contents.info().systems()).orElseThrow();
    }

    private static String size(Inventory system, LiveBytes.@Nullable Total packs) {
        long wal = system.timelines().stream().mapToLong(Timeline::storedBytes).sum();
        return "WAL " + Amounts.size(wal)
                + (packs == null
                        ? ""
                        : "; backups " + Amounts.size(packs.liveBytes()) + " live, " + Amounts.size(packs.deadBytes())
                                + " dead");
    }

    private static List<String> table(Inventory system, Map<BackupLabel, String> notes) {
        TextTable table = new TextTable("BACKUP", "FINISHED", "TIMELINE", "ADDED", "NOTE");
        for (Backup backup : system.backups()) {
            Header header = backup.header();
            if (backup.state() != State.REMOVED && backup.state() != State.ABANDONED && !backup.onlyLendsPacks()) {
                table.row(
                        backup.label().value(),
                        header == null ? "" : HostTime.spaced(header.stop().time()),
                        header == null ? "" : Long.toString(header.timeline().number()),
                        Amounts.size(backup.storedBytes()),
                        Stream.of(
                                        note(backup),
                                        InfoText.badBlocks(system, backup),
                                        Printable.of(notes.getOrDefault(backup.label(), "")))
                                .filter(text -> !text.isEmpty())
                                .collect(Collectors.joining("; ")));
            }
        }
        return table.lines();
    }

    private static String note(Backup backup) {
        if (backup.state() == State.UNFINISHED) {
            return "running, interrupted or failed";
        }
        if (backup.claimed()) {
            return (backup.held() ? "held, " : "") + "claimed by an instant recovery";
        }
        boolean isExtra = backup.header() != null && backup.header().backup() == BackupKind.EXTRA;
        return backup.held() ? "held" : backup.expiring() != null ? "expired" : isExtra ? "extra" : "";
    }
}
