package io.tidemark.pipeline.restore;

import io.tidemark.pipeline.event.Event;
import io.tidemark.pipeline.event.EventLog;
import io.tidemark.pipeline.event.Progress;
import io.tidemark.pipeline.failure.TidemarkException;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Carries out a plan, and continues with another repository if the plan's repository fails in the middle.
 *
 * <p>The other repositories are planned with anew, because each may have other backups and other WAL. Files of the same backup
 * are written again; files of another backup are removed first. A repository that has failed is not asked again, and {@code
 * restore_command} does not name it either. One use.
 */
final class RepositoryFailover {
    private final Restore restore;
    private final Progress progress;
    private final EventLog events;
    private final Consumer<RestorePlan> anew;
    // not synchronized: only one step of the restore runs at a time
    private final List<Throwable> failures = new ArrayList<>();
    private final List<String> remarks = new ArrayList<>();

    /** @param anew is called with each plan that takes over, before it is carried out */
    RepositoryFailover(Restore restore, Progress progress, EventLog events, Consumer<RestorePlan> anew) {
        this.restore = restore;
        this.progress = new NeverBackwards(progress);
        this.events = events;
        this.anew = anew;
    }

    /**
     * @param offers all repositories; the plan's own may be among them
     * @return fails with the error of the first repository if no other one can meet the request
     */
    Mono<Restore.Done> run(RestorePlan plan, List<Restore.Offer> offers) {
        List<Restore.Offer> others = offers.stream()
                .filter(offer -> !offer.repository().equals(plan.source().name()))
                .toList();
        return carryOut(plan, null, others);
    }

    private Mono<Restore.Done> carryOut(RestorePlan plan, @Nullable Unfinished before, List<Restore.Offer> others) {
        Restoration restoration = restore.restoration(plan, before, progress);
        return restoration
                .run()
                .map(said -> done(plan, said))
                .onErrorResume(SourceLost.class, lost -> takeOver(plan, restoration.unfinished(), lost.why(), others));
    }

    private Restore.Done done(RestorePlan plan, List<String> said) {
        List<String> all = new ArrayList<>(remarks);
        all.addAll(said);
        return new Restore.Done(plan, all);
    }

    private Mono<Restore.Done> takeOver(RestorePlan plan, Unfinished left, Throwable why, List<Restore.Offer> others) {
        failures.add(why);
        if (others.isEmpty()) {
            return Mono.error(firstFailure());
        }
        String lost = plan.source().name();
        events.report(
                Event.of(RestoreEvent.REPOSITORY_LOST).with("repository", lost).with("why", text(why)));
        return restore.plan(plan.request(), others, left)
                .doOnNext(next -> LaggingRepository.requireAsFar(plan.request(), next.draft(), plan.draft(), why))
                .onErrorMap(SourceLost::isWhy, this::noTakeover)
                .flatMap(next -> {
                    reportTakeover(lost, why, next);
                    return carryOut(next, left, without(next.source().name(), others));
                });
    }

    private static List<Restore.Offer> without(String repository, List<Restore.Offer> offers) {
        return offers.stream()
                .filter(offer -> !offer.repository().equals(repository))
                .toList();
    }

    private void reportTakeover(String lost, Throwable why, RestorePlan next) {
        String through = next.through().orElse("none of the archive");
        events.report(Event.of(RestoreEvent.TAKEN_OVER)
                .with("repository", next.source().name())
                .with("instead", lost)
                .with("backup", next.backup())
                .with("through", through));
        remarks.add(
                "repository \"" + lost + "\" failed in the middle of the restore (" + text(why) + "): restored from \""
                        + next.source().name() + "\", backup " + next.backup() + ", WAL through " + through);
        anew.accept(next);
    }

    private Throwable noTakeover(Throwable error) {
        String hint = error instanceof TidemarkException ours
                ? ours.hint().map("; "::concat).orElse("")
                : "";
        events.report(Event.of(RestoreEvent.NOT_TAKEN_OVER).with("why", text(error) + hint));
        failures.add(error);
        return firstFailure();
    }

    private Throwable firstFailure() {
        Throwable first = failures.get(0);
        failures.stream().skip(1).filter(other -> other != first).forEach(first::addSuppressed);
        return first;
    }

    private static String text(Throwable error) {
        return String.valueOf(error.getMessage());
    }

    /** Counts the work of a plan that was given up as done, so that the progress that the user sees never goes back. */
    private static final class NeverBackwards implements Progress {
        private final Progress shown;
        private final AtomicLong done = new AtomicLong();
        private final AtomicLong steps = new AtomicLong();

        NeverBackwards(Progress shown) {
            this.shown = shown;
        }

        @Override
        public void expect(long bytes) {
            shown.expect(done.get() + bytes);
        }

        @Override
        public void expect(long bytes, long more) {
            shown.expect(done.get() + bytes, steps.get() + more);
        }

        @Override
        public void advance(long bytes) {
            advance(bytes, 1);
        }

        @Override
        public void advance(long bytes, long more) {
            done.addAndGet(bytes);
            steps.addAndGet(more);
            shown.advance(bytes, more);
        }
    }
}
