package io.tidemark.pipeline.daemon.lag;

import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.DoublingPause;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Keeps one optional repository up to date for one server. It copies missing files as soon as there may be some. If that fails,
 * it tries again after a pause, which doubles each time. Archiving never waits for it.
 */
final class Follower implements Disposable {
    private static final DoublingPause PAUSE = new DoublingPause(Duration.ofSeconds(10), Duration.ofMinutes(10));

    private final String repository;
    private final Function<List<String>, Mono<List<String>>> copying;
    private final Scheduler files;
    private final EventLog events;
    private final Disposable.Swap running = Disposables.swap();
    private final Disposable.Swap pausing = Disposables.swap();
    /** Prefixes of the WAL in which something may be missing. */
    private final Set<String> parts = new TreeSet<>();

    private int failuresInARow;
    private boolean busy;

    /**
     * @param all the prefix of all WAL of the server, because nobody knows at the start what is missing
     * @param copying copies what is missing under these prefixes, and returns the problems
     */
    Follower(
            String repository,
            String all,
            Function<List<String>, Mono<List<String>>> copying,
            Scheduler files,
            EventLog events) {
        this.repository = repository;
        this.copying = copying;
        this.files = files;
        this.events = events;
        this.parts.add(all);
    }

    /** Notes that the required repositories have something new under this prefix. */
    void follow(String prefix) {
        synchronized (this) {
            if (parts.stream().noneMatch(prefix::startsWith)) {
                parts.add(prefix);
            }
            if (busy) {
                return;
            }
            busy = true;
        }
        copy();
    }

    private void copy() {
        List<String> wanted;
        synchronized (this) {
            wanted = List.copyOf(parts);
            parts.clear();
        }
        // This copy may end and begin the next one before subscribe returns. It must not cancel that one.
        Disposable.Swap own = Disposables.swap();
        running.update(own);
        own.update(copying.apply(wanted)
                .subscribeOn(files)
                .subscribe(this::tellLeftOut, why -> failed(wanted, why), this::done));
    }

    private void tellLeftOut(List<String> problems) {
        problems.forEach(problem -> events.report(Event.of(FollowerEvent.NOT_COPIED)
                .with("repository", repository)
                .with("why", problem)));
    }

    private void done() {
        boolean wasBehind;
        boolean more;
        synchronized (this) {
            wasBehind = failuresInARow > 0;
            failuresInARow = 0;
            more = !parts.isEmpty();
            busy = more;
        }
        if (wasBehind) {
            events.report(Event.of(FollowerEvent.CAUGHT_UP).with("repository", repository));
        }
        if (more) {
            copy();
        }
    }

    private void failed(List<String> wanted, Throwable why) {
        Duration wait;
        synchronized (this) {
            parts.addAll(wanted);
            failuresInARow++;
            wait = PAUSE.after(failuresInARow);
        }
        events.report(Event.of(FollowerEvent.BEHIND)
                .with("repository", repository)
                .because(why)
                .with("pause", wait.toSeconds() + "s"));
        pausing.update(Mono.delay(wait, files).subscribe(ignored -> copy()));
    }

    @Override
    public void dispose() {
        pausing.dispose();
        running.dispose();
    }

    @Override
    public boolean isDisposed() {
        return running.isDisposed();
    }
}
