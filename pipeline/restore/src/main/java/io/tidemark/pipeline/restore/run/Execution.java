package io.tidemark.pipeline.restore.run;

import static io.tidemark.pipeline.restore.request.Note.Kind.SERVER;

import io.tidemark.crypto.CryptoException;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.restore.draft.DraftComparison;
import io.tidemark.pipeline.restore.draft.SystemChoice;
import io.tidemark.pipeline.restore.files.RangeReading;
import io.tidemark.pipeline.restore.plan.Planner;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.Note;
import io.tidemark.pipeline.restore.request.SourceLost;
import io.tidemark.sinks.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/** Carries out a plan. {@link DirectoryRestorer} writes the directories from one repository, and another one takes over if that fails. */
public record Execution(Planner planner, RangeReading reading, EventLog events) {
    /**
     * Carries out a plan, and returns when all files are durable. A restore that was interrupted leaves a marker in the directory, and PostgreSQL does not
     * start there; the same restore, run again, completes it. After an interrupt nothing more is written.
     *
     * <p>If the plan's repository fails in the middle, the others are planned with anew, because each may have other backups and other WAL. Files of the same
     * backup are written again; files of another backup are removed first. A repository that has failed is not asked again, and {@code restore_command} does
     * not name it either. If none can take over, this fails with the error of the first one.
     *
     * @param offers the repositories that may take over
     * @param anew is called with each plan that takes over, before it is carried out
     */
    public Restored run(RestorePlan plan, List<Planner.Offer> offers, Progress progress, Consumer<RestorePlan> anew) {
        return run(plan, offers, progress, anew, any -> List.of());
    }

    /** @param closing is called when all files are there, before PostgreSQL can start on them. It returns what the user should know */
    public Restored run(
            RestorePlan plan,
            List<Planner.Offer> offers,
            Progress progress,
            Consumer<RestorePlan> anew,
            Function<RestorePlan, List<String>> closing) {
        try {
            return withFailover(plan, offers, new ContinuedProgress(progress), anew, closing);
        } catch (TidemarkException failure) {
            List<Planner.Offer> all = without(plan, offers);
            all.add(0, new Planner.Offer(plan.source().name(), Mono.just(plan.source())));
            throw planner.withOtherBackup(failure, plan.request().withBackup(plan.backup()), all);
        }
    }

    private Restored withFailover(
            RestorePlan first,
            List<Planner.Offer> offers,
            Progress progress,
            Consumer<RestorePlan> anew,
            Function<RestorePlan, List<String>> closing) {
        List<RuntimeException> failures = new ArrayList<>();
        List<Note> remarks = new ArrayList<>();
        RestorePlan plan = first;
        List<Planner.Offer> others = offers;
        Unfinished before = null;
        while (true) {
            DirectoryRestorer restorer = new DirectoryRestorer(plan, before, progress, reading, planner);
            try {
                remarks.addAll(restorer.run(closing));
                return new Restored(plan, remarks);
            } catch (SourceLost lost) {
                failures.add(lost.why());
                others = without(plan, others);
                before = restorer.unfinished();
                RestorePlan next = takeOver(plan, lost.why(), others, before, failures)
                        .orElseThrow(() -> Planner.firstOf(failures));
                String through = next.through().orElse("none of the archive");
                events.report(Event.of(RestoreEvent.TAKEN_OVER)
                        .with("repository", next.source().name())
                        .with("instead", plan.source().name())
                        .with("backup", next.backup())
                        .with("through", through));
                remarks.add(
                        SERVER.of("repository \"" + plan.source().name() + "\" failed in the middle of the restore ("
                                + lost.getMessage() + "): restored from \""
                                + next.source().name() + "\", backup " + next.backup() + ", WAL through " + through));
                anew.accept(next);
                plan = next;
            }
        }
    }

    /** Returns the plan of another repository. Empty if none can meet the request; the failure is added then. */
    private Optional<RestorePlan> takeOver(
            RestorePlan lost,
            Throwable why,
            List<Planner.Offer> others,
            Unfinished before,
            List<RuntimeException> failures) {
        if (others.isEmpty()) {
            return Optional.empty();
        }
        events.report(Event.of(RestoreEvent.REPOSITORY_LOST)
                .with("repository", lost.source().name())
                .with("why", String.valueOf(why.getMessage())));
        try {
            RestorePlan next = planner.plan(
                    lost.request().withSystem(lost.draft().system().system()),
                    others,
                    new SystemChoice(),
                    before.marker());
            DraftComparison.requireAsFar(lost.request().goal(), next.draft(), lost.draft(), why);
            return Optional.of(next.with(lost.holes()));
        } catch (StoreException | TidemarkException | CryptoException failure) {
            String hint = failure instanceof TidemarkException ours
                    ? ours.hint().map("; "::concat).orElse("")
                    : "";
            events.report(Event.of(RestoreEvent.NOT_TAKEN_OVER).with("why", failure.getMessage() + hint));
            failures.add(failure);
            return Optional.empty();
        }
    }

    private static List<Planner.Offer> without(RestorePlan plan, List<Planner.Offer> offers) {
        List<Planner.Offer> others = new ArrayList<>(offers);
        others.removeIf(offer -> offer.repository().equals(plan.source().name()));
        return others;
    }
}
