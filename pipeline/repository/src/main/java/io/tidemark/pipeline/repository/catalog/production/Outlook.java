package io.tidemark.pipeline.repository.catalog.production;

import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.branch.Conflict;
import io.tidemark.pipeline.repository.catalog.heads.LeavingNotice;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.recovery.ParallelTimelines;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.repository.catalog.recovery.TimelinesInUse;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsals;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.stops.ReplayStops;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What one look into a repository has shown. Any thread may read it, and that makes no request.
 *
 * @param systems with their timelines, backups, damage and conflicting WAL
 * @param window that of production; null if the repository has nothing of it, or it is not known
 * @param unreachable why no restore finds its way to the latest state; null if one does
 * @param notice null unless the cluster has left the repository
 */
public record Outlook(
        Production production,
        List<Inventory> systems,
        @Nullable RecoveryWindow window,
        TimelinesInUse timelines,
        @Nullable RuntimeException unreachable,
        Rehearsals rehearsals,
        @Nullable String notice) {
    /** Fails with the store's errors. */
    public static Outlook of(
            SealedObjects objects,
            List<Inventory> systems,
            @Nullable LocalSystem local,
            Instant now,
            Function<SystemIdentifier, ReplayStops> stops) {
        for (Inventory system : systems) {
            system.timelines();
            system.totals();
            system.damage();
            system.rivalWal();
        }
        SystemLives lives = new SystemLives(objects, systems);
        // Without a backup, only the WAL has the dates by which people know a system.
        Production production =
                systems.stream().allMatch(system -> system.backups().isEmpty())
                        ? Production.of(lives.read(), local)
                        : lives.production(local);
        Rehearsals rehearsals = Rehearsals.ifAllowed(objects, now, production::isSubjectOf);
        Optional<WalView> reader =
                production.among(systems).map(system -> new WalView(system, stops.apply(system.system())));
        try {
            return new Outlook(
                    production,
                    systems,
                    reader.map(WalView::window).orElse(null),
                    reader.map(WalView::inUse).orElse(TimelinesInUse.NO_CHOICE),
                    null,
                    rehearsals,
                    null);
        } catch (IntegrityFailed | RefusedForSafety noWay) {
            return new Outlook(production, systems, null, TimelinesInUse.NO_CHOICE, noWay, rehearsals, null);
        }
    }

    public Outlook with(RecoveryWindow other) {
        return new Outlook(production, systems, other, timelines, unreachable, rehearsals, notice);
    }

    /** Returns the same with the repository's notice, if it has one. */
    public Outlook withNoticeOf(Repository repository) {
        return new Outlook(
                production,
                systems,
                window,
                timelines,
                unreachable,
                rehearsals,
                awaitOptional(LeavingNotice.in(repository)).orElse(null));
    }

    public List<WalSegmentName> missing() {
        return window == null ? List.of() : window.missing();
    }

    /** Whether all WAL of the window was asked for damaged records. */
    public boolean isExamined() {
        return window == null || window.unexamined() == 0;
    }

    /** Returns why a restore of the latest state would ask a person to choose; null if it would not. */
    public @Nullable String doubt() {
        Conflict conflict = window == null ? null : window.conflict();
        if (production.isInDoubt()) {
            return production.warning().orElse(null);
        }
        if (timelines.isUndecided()) {
            return ParallelTimelines.summary(timelines.newest().orElseThrow(), timelines.parallel())
                    + "; run `tidemark check`";
        }
        return conflict == null || conflict.isDecided()
                ? null
                : "two servers have written timeline " + conflict.timeline().number() + "; run `tidemark check`";
    }
}
