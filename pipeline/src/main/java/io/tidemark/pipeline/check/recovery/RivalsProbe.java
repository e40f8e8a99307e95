package io.tidemark.pipeline.check.recovery;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.UtcTime;
import io.tidemark.pipeline.catalog.holdings.Inventory;
import io.tidemark.pipeline.catalog.holdings.RootInfo;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.catalog.holdings.RootInfo.RivalWal;
import io.tidemark.pipeline.catalog.holdings.RootInfo.State;
import io.tidemark.pipeline.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.store.CheckedRepository;
import io.tidemark.pipeline.failure.FailureKind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * Checks whether two servers wrote different WAL for the same timeline. A restore then needs to know which of the two it should
 * follow.
 */
public final class RivalsProbe implements Probe.Independent {
    private static final String HINT =
            "a server was set back in time, as by a snapshot of its machine, or two servers archive one timeline. Find out whose"
                    + " rows are right: tidemark restore --dry-run shows both branches, and restores either one, whole, with --branch. A"
                    + " server whose WAL is refused archives again once it is promoted to a new timeline; then take a backup of it."
                    + " Delete nothing: both are needed to compare";

    private final CheckedRepository checked;

    public RivalsProbe(CheckedRepository checked) {
        this.checked = checked;
    }

    @Override
    public String name() {
        return "rivals";
    }

    @Override
    public Flux<Finding> findings() {
        return checked.findings(name(), repository -> checked.inventory().flatMapIterable(this::findings));
    }

    private List<Finding> findings(RootInfo info) {
        List<Finding> findings = new ArrayList<>();
        for (Inventory system : info.systems()) {
            for (RivalWal rivals : system.rivalWal()) {
                String text = checked + ": " + text(rivals, system.segmentSize());
                findings.add(judged(system, rivals, text));
            }
            long others = system.rivals()
                    - system.rivalWal().stream()
                            .mapToLong(rivals -> rivals.refused().segments())
                            .sum();
            if (others > 0 && system.rivalWal().isEmpty()) {
                findings.add(Finding.warning(
                        name(),
                        checked + ": " + others + " files under " + system.system()
                                + "/rival/, none of them a segment, came with other content than the one stored under their name",
                        HINT));
            }
        }
        if (findings.isEmpty()) {
            findings.add(Finding.ok(name(), checked + ": no WAL was written twice"));
        }
        return findings;
    }

    private Finding judged(Inventory system, RivalWal rivals, String text) {
        if (isOnTheWay(system, rivals)) {
            return Finding.failed(name(), FailureKind.INTEGRITY, text, HINT);
        }
        List<Header> backups = backups(system);
        return !backups.isEmpty() && backups.stream().noneMatch(backup -> beginsBefore(backup, rivals))
                ? Finding.ok(name(), text + "; every backup is later")
                : Finding.warning(name(), text, HINT);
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
                + " stored first, " + side(rivals.refused()) + " refused and kept as rivals";
    }

    private static String side(RivalWal.Side side) {
        return side.segments() + (side.segments() == 1 ? " segment" : " segments") + " of node "
                + (side.node() == null ? "unknown" : side.node())
                + (side.archived() == null ? "" : ", archived from " + UtcTime.format(side.archived()) + " on,");
    }
}
