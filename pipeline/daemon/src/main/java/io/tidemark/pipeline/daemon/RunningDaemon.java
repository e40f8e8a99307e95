package io.tidemark.pipeline.daemon;

import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.pipeline.base.failure.DeadlinePassed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.daemon.protocol.CallOutcome;
import io.tidemark.pipeline.daemon.protocol.CallerOutput;
import io.tidemark.pipeline.daemon.protocol.DaemonClient;
import io.tidemark.pipeline.daemon.protocol.SocketPlace;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** The daemon of this user, if there is one, as other processes see it. */
public final class RunningDaemon {
    private static final Duration LOOK_AGAIN = Duration.ofMillis(50);
    private static final int MOST_LOOKS = 200;

    private final List<SocketPlace> places;
    private final Scheduler files;

    /** @param files the timer */
    public RunningDaemon(List<SocketPlace> places, Scheduler files) {
        this.places = List.copyOf(places);
        this.files = files;
    }

    /** Returns whether a daemon runs, even if it does not answer. Blocks. */
    boolean isThere() {
        return places.stream().anyMatch(place -> DaemonLock.holder(place) != null);
    }

    /** Passes the daemon's status on, line by line. Returns false if no daemon listens. */
    public boolean status(Consumer<String> lines) {
        return ask(List.of(Reception.DAEMON, Reception.STATUS), lines);
    }

    /** Does the same, with the status as one line of JSON. */
    public boolean statusAsJson(Consumer<String> line) {
        return ask(List.of(Reception.DAEMON, Reception.STATUS, Reception.JSON), line);
    }

    private boolean ask(List<String> question, Consumer<String> printed) {
        for (SocketPlace place : places) {
            Optional<CallOutcome> answer = DaemonClient.ask(place, question, new CallerOutput() {
                @Override
                public void say(String line) {}

                @Override
                public void print(String line) {
                    printed.accept(line);
                }
            });
            if (answer.isPresent()) {
                if (answer.get() instanceof CallOutcome.Declined declined) {
                    throw new DeadlinePassed("the daemon at " + place.socket() + " gave no answer: " + declined.why());
                }
                return true;
            }
        }
        return false;
    }

    /** Tells the daemon to stop, and waits until it has ended. Returns false if no daemon listens. */
    public boolean stop() {
        return stop(List.of(Reception.DAEMON, Reception.STOP));
    }

    /** Stops the daemon only if a command has started it. The service keeps running, and so does a daemon that does not answer. */
    public void stopInBackground() {
        try {
            var unused = stop(List.of(Reception.DAEMON, Reception.STOP, Reception.IF_BACKGROUND));
        } catch (TidemarkException stays) {
            // Commands do the work themselves if the daemon declines it, and check reports such a daemon.
        }
    }

    private boolean stop(List<String> request) {
        if (!ask(request, line -> {})) {
            return false;
        }
        for (int looks = 0; isThere(); looks++) {
            if (looks == MOST_LOOKS) {
                throw new DeadlinePassed("the daemon was told to stop and still runs after 10 s");
            }
            awaitDone(Mono.delay(LOOK_AGAIN, files));
        }
        return true;
    }
}
