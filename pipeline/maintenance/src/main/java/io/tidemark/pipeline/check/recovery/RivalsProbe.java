package io.tidemark.pipeline.check.recovery;

import static io.tidemark.pipeline.control.Await.await;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.holdings.Inventory;
import io.tidemark.pipeline.catalog.holdings.RootInfo;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.catalog.holdings.RootInfo.RivalWal;
import io.tidemark.pipeline.catalog.holdings.RootInfo.State;
import io.tidemark.pipeline.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.catalog.text.UtcTime;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.check.store.CheckedRepository;
import io.tidemark.pipeline.failure.FailureKind;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether two servers wrote different WAL for the same timeline. A restore then needs to know which of the two it should
 * follow. */
public record RivalsProbe(CheckedRepository checked) implements Probe {
    private static final String HINT =
            "a server was set back in time, for example by a snapshot of its machine, or two servers archive one timeline. Find out which branch has the right rows: tidemark restore --dry-run shows both branches, and restores either one, whole, with --branch. A"
                    + " server whose WAL is refused archives again once it is promoted to a new timeline; then take a backup of it."
                    + " Delete nothing: both are needed to compare";

    @Override
    public void examine(ProbeReport report) {
        checked.examine(report, (weighing, repository) -> judge(weighing, await(checked.inventory())));
    }

    private void judge(ProbeReport report, RootInfo info) {
        for (Inventory system : info.systems()) {
            for (RivalWal rivals : system.rivalWal()) {
                String text = checked + ": " + text(rivals, system.segmentSize());
                List<Header> backups = backups(system);
                if (isOnTheWay(system, rivals)) {
                    report.fail(FailureKind.INTEGRITY, text, HINT);
                } else if (!backups.isEmpty() && backups.stream().noneMatch(backup -> beginsBefore(backup, rivals))) {
                    report.ok(text + "; every backup is later");
                } else {
                    report.warn(text, HINT);
                }
            }
            long others = system.rivals()
                    - system.rivalWal().stream()
                            .mapToLong(rivals -> rivals.refused().segments())
                            .sum();
            if (others > 0 && system.rivalWal().isEmpty()) {
                report.warn(
                        checked + ": " + others + " files under " + system.system()
                                + "/rival/, none of them a segment, differ from the file that is stored under their name",
                        HINT);
            }
        }
        if (report.isEmpty()) {
            report.ok(checked + ": no WAL was written twice");
        }
    }

    private static List<Header> backups(Inventory system) {
        return system.backups().stream()
                .filter(one -> one.state() == State.COMPLETE)
                .map(Backup::header)
                .filter(Objects::nonNull)
                .toList();
    }

    private static boolean beginsBefore(Header backup, RivalWal rivals) {
        WalSegmentSize size = backup.cluster().segmentSize();
        return backup.timeline().compareTo(rivals.timeline()) <= 0
                && Objects.requireNonNull(rivals.refused().last()).end(size).isAfter(backup.redo());
    }

    /**
     * Returns whether a restore to the latest moment would have to choose. The WAL must be on the newest timeline. In addition,
     * it must begin after the start of the newest backup, or have been archived after all accepted WAL: in that case the server
     * that writes now may be the refused one.
     */
    private static boolean isOnTheWay(Inventory system, RivalWal rivals) {
        Optional<TimelineId> newest =
                system.timelines().stream().map(RootInfo.Timeline::timeline).max(Comparator.naturalOrder());
        Optional<Header> backup = backups(system).stream()
                .max(Comparator.comparing(Header::timeline)
                        .thenComparing(header -> header.start().lsn()));
        if (newest.isEmpty() || !newest.get().equals(rivals.timeline()) || backup.isEmpty()) {
            return false;
        }
        Instant refused = rivals.refused().lastArchived();
        Instant stored = rivals.stored().lastArchived();
        return beginsBefore(backup.get(), rivals) || refused == null || stored == null || refused.isAfter(stored);
    }

    private static String text(RivalWal rivals, @Nullable WalSegmentSize size) {
        return "timeline " + rivals.timeline().number() + " was written twice, from segment " + rivals.from()
                + (size == null ? "" : " (" + rivals.from().start(size) + ")") + " on: " + side(rivals.stored())
                + " stored first, " + side(rivals.refused()) + " refused and kept as conflicting WAL";
    }

    private static String side(RivalWal.Side side) {
        return side.segments() + (side.segments() == 1 ? " segment" : " segments") + " of node "
                + (side.node() == null ? "unknown" : side.node())
                + (side.archived() == null ? "" : ", archived from " + UtcTime.format(side.archived()) + " on,");
    }
}
