package io.tidemark.pipeline.daemon;

import io.tidemark.pipeline.base.failure.Busy;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.daemon.DaemonSetup.Kind;
import io.tidemark.pipeline.daemon.protocol.CallerOutput;
import io.tidemark.pipeline.daemon.protocol.DaemonClient;
import io.tidemark.pipeline.daemon.protocol.SocketPlace;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Makes sure that a user has only one daemon. A service replaces a daemon that a command has started; nothing replaces a
 * service.
 */
final class TakeOver {
    private static final Duration LOOK_AGAIN = Duration.ofMillis(50);
    private static final int MOST_LOOKS = 200;

    private final DaemonSetup setup;
    private final Scheduler files;
    private final Scheduler timer;

    TakeOver(DaemonSetup setup, Scheduler files, Scheduler timer) {
        this.setup = setup;
        this.files = files;
        this.timer = timer;
    }

    /**
     * Takes the lock for the daemon's own place. Fails with a message about the holder if another daemon keeps it.
     *
     * @param self the line about this daemon that others can read
     */
    Mono<DaemonLock> lock(String self) {
        return Mono.fromRunnable(this::askOthersToEnd)
                .then(Mono.defer(() -> Mono.justOrEmpty(lockOrNothing(self))))
                .subscribeOn(files)
                .repeatWhenEmpty(MOST_LOOKS, looks -> looks.delayElements(LOOK_AGAIN, timer))
                .onErrorMap(
                        IllegalStateException.class,
                        tooOften -> busy(setup.place(), "it was asked to end but has not ended"));
    }

    private Optional<DaemonLock> lockOrNothing(String self) {
        boolean free = setup.places().stream().allMatch(place -> DaemonLock.holder(place) == null);
        return free ? DaemonLock.take(setup.place(), self) : Optional.empty();
    }

    private void askOthersToEnd() {
        for (SocketPlace place : setup.places()) {
            String holder = DaemonLock.holder(place);
            if (holder == null) {
                continue;
            }
            // A daemon that has just taken the lock may not have written its line yet. The next look will find it.
            if (setup.kind() == Kind.BACKGROUND || holder.startsWith(Kind.SERVICE.word())) {
                throw busy(place, holder);
            }
            try {
                DaemonClient.ask(
                        place,
                        List.of(Reception.DAEMON, Reception.STOP, Reception.IF_BACKGROUND),
                        CallerOutput.nobody());
            } catch (TidemarkException doesNotAnswer) {
                // It may be ending already. Otherwise the lock stays taken, and an error says so.
            }
        }
    }

    private static Busy busy(SocketPlace place, String holder) {
        return new Busy(
                "another daemon holds " + place.lock() + ": " + holder,
                "tidemark daemon status shows it, tidemark daemon stop ends it");
    }
}
