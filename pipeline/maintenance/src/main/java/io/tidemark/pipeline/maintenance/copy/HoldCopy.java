package io.tidemark.pipeline.maintenance.copy;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.pipeline.maintenance.expire.HoldReport;
import io.tidemark.pipeline.maintenance.expire.Holds;
import io.tidemark.pipeline.repository.catalog.expiry.HoldState;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.HoldChange;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoredObject;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * Carries holds and their release into the target. If the two repositories differ about a backup, the later decision counts, and a
 * hold wins if both are equally old. So a hold that only the target has stays, unless the source has released the backup since.
 */
final class HoldCopy {

    private final Route route;
    private final SystemIdentifier system;

    HoldCopy(Route route, SystemIdentifier system) {
        this.route = route;
        this.system = system;
    }

    /** What is to be done about one backup. */
    private record Step(BackupLabel label, HoldState source, HoldState target) {

        /** A hold that tells no time is never released by a copy. */
        boolean isDue() {
            return source.held()
                    ? target.held() || source.decided() >= target.decided()
                    : source.decided() > target.decided() && (!target.held() || target.decided() > 0);
        }

        /** The objects that the target lacks. */
        Flux<StoredObject> objects() {
            return Flux.fromIterable(source.objects())
                    .filter(object -> target.objects().stream()
                            .noneMatch(there -> there.name().equals(object.name())));
        }
    }

    /** Counts what would be done. */
    void plan() {
        forEachDue(step -> {
            route.plan(step.objects());
            tell(step);
        });
    }

    /** Runs before the backups are copied, so that no expiry finds a held backup without its hold. */
    void run() {
        forEachDue(step -> {
            if (step.source().held()) {
                hold(step);
            } else {
                release(step);
            }
        });
    }

    private void forEachDue(Consumer<Step> action) {
        Flux<BackupLabel> labels = route.from
                .objects()
                .names(ObjectNames.holdPrefix(system))
                .filter(name -> route.share.isWhole())
                .mapNotNull(name -> label(ObjectNames.parse(name).orElse(null)))
                .distinctUntilChanged();
        awaitEach(labels, label -> {
            Step step = new Step(label, HoldState.of(route.from, system, label), HoldState.of(route.to, system, label));
            if (step.isDue()) {
                action.accept(step);
            }
        });
    }

    private static @Nullable BackupLabel label(@Nullable CatalogName name) {
        if (name instanceof CatalogName.Hold hold) {
            return hold.label();
        }
        return name instanceof HoldChange change ? change.label() : null;
    }

    private void hold(Step step) {
        route.copy(step.objects());
        ObjectName hold = ObjectNames.hold(system, step.label());
        if (awaitOptional(route.to.store().stat(hold)).isEmpty()) {
            route.problems.add(hold, "it cannot be read: hold the backup with `tidemark expire --hold LABEL`");
        } else if (new Holds(route.writer).bringBack(route.to, system, step.label()) != HoldReport.Standing.REMOVED) {
            tell(step);
        }
    }

    /** Deletes first. If the note were there and the hold still too, the next copy would take that for a later hold. */
    private void release(Step step) {
        ObjectName hold = ObjectNames.hold(system, step.label());
        try {
            if (step.target().held()) {
                awaitDone(route.to.store().delete(hold));
            }
            tell(step);
            route.copy(step.objects());
        } catch (AccessRefused why) {
            route.problems.add(
                    hold, "the backup was released, but stays held in " + route.to + ": " + why.getMessage());
        }
    }

    private void tell(Step step) {
        if (step.source().held() != step.target().held()) {
            route.holds.add(step.label() + (step.source().held() ? ": held" : ": released"));
        }
    }
}
