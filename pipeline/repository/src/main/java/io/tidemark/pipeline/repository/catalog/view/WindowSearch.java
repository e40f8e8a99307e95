package io.tidemark.pipeline.repository.catalog.view;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.branch.Conflict;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryModel;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.repository.catalog.recovery.WalTimes;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.spans.SegmentRuns;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.timeline.Timelines;
import io.tidemark.pipeline.repository.catalog.timeline.WalReach;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds the {@link RecoveryWindow} along a path, with the times that only the WAL has. */
record WindowSearch(WalView view, RecoveryModel model) {

    RecoveryWindow along(TimelinePath path) {
        Inventory system = view.system();
        Timelines timelines = model.timelines();
        List<LogSpan> way = model.backups().stream()
                .filter(path::contains)
                .map(Header::redo)
                .min(Comparator.naturalOrder())
                .map(first -> timelines.along(path, first, LogSpan.END))
                .orElse(List.of());
        view.examine(timelines, way, view::mayAsk);
        RecoveryModel sound = view.sound(model);
        RecoveryModel.Reach reach = sound.reach(path).orElse(null);
        if (reach == null) {
            return nothing(
                    system,
                    timelines.wal(),
                    timelines.size(),
                    view.branches(timelines).openOn(path).orElse(null));
        }
        List<Header> ends =
                List.of(reach.leading().get(0), reach.whole().get(reach.whole().size() - 1));
        // The system knows an incomplete backup from now on, so the next window begins or ends with another one.
        return system.whole().anyIncomplete(ends) ? along(path) : window(sound.timelines(), path, reach);
    }

    private RecoveryWindow window(Timelines sound, TimelinePath path, RecoveryModel.Reach reach) {
        Inventory system = view.system();
        WalSegmentSize size = sound.size();
        WalReach wal = reach.wal();
        Branches branches = view.branches(model.timelines());
        // A standby may lag, so the end of its backup does not say which commits the archive has.
        Header base = reach.leading().stream()
                .filter(backup -> !wal.endsInOwnSegmentOf(backup))
                .reduce((earlier, later) -> later)
                .orElse(reach.leading().get(0));
        WalTimes times = new WalTimes(view.log(size));
        List<LogSpan> way = model.timelines().along(path, base.redo(), wal.end(size));
        Optional<Instant> last = wal.gaps().isEmpty() && branches.openOn(path).isEmpty()
                ? times.lastCommitOfParent(sound, path).or(() -> times.lastCommitOrRestorePoint(way))
                : times.lastCommit(way);
        Instant stopped = reach.whole().get(reach.whole().size() - 1).stop().time();
        return new RecoveryWindow(
                system.system(),
                reach.whole().size(),
                stopped,
                reach.leading().stream()
                        .map(backup -> backup.stop().time())
                        .min(Comparator.naturalOrder())
                        .orElseThrow(),
                last.filter(base.stop().time()::isBefore).orElse(base.stop().time()),
                Optional.ofNullable(wal.through())
                        .flatMap(times::ended)
                        .filter(stopped::isBefore)
                        .orElse(stopped),
                wal.gaps().stream().map(WalReach.Gap::first).toList(),
                newestWal(system, model.timelines().wal()),
                size,
                system.damage().findings().size(),
                wal,
                view.unexamined(),
                branches.stops(),
                branches.openOn(path).orElse(null));
    }

    /** Returns the window of a system that cannot be restored. */
    static RecoveryWindow nothing(
            Inventory system, SegmentRuns wal, @Nullable WalSegmentSize size, @Nullable Conflict conflict) {
        return new RecoveryWindow(
                system.system(),
                0,
                null,
                null,
                null,
                null,
                List.of(),
                newestWal(system, wal),
                size,
                system.damage().findings().size(),
                null,
                0,
                Collections.emptySortedMap(),
                conflict);
    }

    private static @Nullable WalSegmentName newestWal(Inventory system, SegmentRuns wal) {
        return wal.timelines().descendingSet().stream()
                .filter(timeline -> !system.marks().abandoned().contains(timeline))
                .findFirst()
                .flatMap(wal::extent)
                .map(LogSpan::last)
                .orElse(null);
    }
}
