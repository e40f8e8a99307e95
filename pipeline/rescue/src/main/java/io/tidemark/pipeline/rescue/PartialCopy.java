package io.tidemark.pipeline.rescue;

import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.restore.holes.HoleSearch;
import io.tidemark.pipeline.restore.holes.Holes;
import io.tidemark.pipeline.restore.holes.RowsOutOfReach;
import io.tidemark.pipeline.restore.holes.WholeDatabaseNeeded;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;

/** Leads a rescue to a copy that has only the wanted tables, and to the whole database if that copy does not suffice. One use. */
final class PartialCopy {
    private final RescueObserver audience;
    private final RefusalHints wayOut;
    private final Scheduler cpu;
    private Holes holes = Holes.NONE;
    private @Nullable String whyWhole;

    PartialCopy(CopyScope scope, RescueObserver audience, RefusalHints wayOut, Scheduler cpu) {
        this.wayOut = wayOut;
        this.audience = audience;
        this.cpu = cpu;
        this.whyWhole = scope == CopyScope.WHOLE_DATABASE ? "--whole-database asks for it" : null;
    }

    /** @param rescue gets its plan from {@link #narrowed}, and leaves nothing behind if it fails. It may be run a second time */
    <T> T run(Supplier<T> rescue) {
        try {
            return smallOrWhole(rescue);
        } catch (RowsOutOfReach why) {
            throw new RefusedForSafety(
                    why.getMessage() + "; nothing was written", wayOut.wholeDatabase(why.database()), why);
        }
    }

    private <T> T smallOrWhole(Supplier<T> rescue) {
        try {
            return rescue.get();
        } catch (WholeDatabaseNeeded why) {
            giveUp(why);
        } catch (PostgresFailed failure) {
            if (!holes.areNamedIn(failure)) {
                throw failure;
            }
            giveUp(new WholeDatabaseNeeded("the server has asked for a file that was left out", failure));
        }
        return rescue.get();
    }

    /** Returns the plan with the holes that a search finds, or as it is if the whole database is needed. */
    RestorePlan narrowed(RestorePlan plan, Function<HoleSearch, Holes> search) {
        if (whyWhole == null) {
            try {
                holes = search.apply(
                        new HoleSearch(plan.draft(), plan.databases().leftOut().keySet(), cpu));
            } catch (WholeDatabaseNeeded why) {
                giveUp(why);
            }
        }
        return plan.with(holes);
    }

    private void giveUp(WholeDatabaseNeeded why) {
        holes = Holes.NONE;
        whyWhole = String.valueOf(why.getMessage());
        audience.remark("the whole database is restored, because " + whyWhole);
    }

    /** Returns why the whole database was restored; null if it was not. */
    @Nullable
    String whyWhole() {
        return whyWhole;
    }
}
