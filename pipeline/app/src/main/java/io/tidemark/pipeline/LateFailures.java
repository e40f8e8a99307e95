package io.tidemark.pipeline;

import io.tidemark.crypto.SecretBytes;
import io.tidemark.pipeline.base.failure.Detour;
import io.tidemark.pipeline.cli.command.ExitCode;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import reactor.core.Exceptions;
import reactor.core.publisher.Hooks;
import reactor.util.Loggers;

/**
 * Takes the failures that arrive after their flow has ended. If several requests run side by side, a damaged object or a lost store makes
 * all of them fail. The flow reports the first failure, and Reactor would log each other one as an error, with its stack.
 * The same holds for a {@link Detour}, and for a cancellation.
 */
final class LateFailures implements Consumer<Throwable> {
    private final Consumer<Throwable> bugs;

    /** @param bugs gets the failures that no code expects */
    LateFailures(Consumer<Throwable> bugs) {
        this.bugs = bugs;
    }

    /** Makes this the only handler of such failures in this process. Without the reset, Reactor would also call an earlier one. */
    void install() {
        Hooks.resetOnErrorDropped();
        Hooks.onErrorDropped(this);
    }

    static void log(Throwable bug) {
        Loggers.getLogger(LateFailures.class).error("a step failed after its operation had ended", bug);
    }

    @Override
    public void accept(Throwable late) {
        Throwable failure = Exceptions.unwrap(late);
        // An operation wipes its keys when it ends, and does not wait for the steps that it has cancelled.
        if (!(failure instanceof Detour
                        || failure instanceof CancellationException
                        || failure instanceof SecretBytes.Wiped)
                && ExitCode.of(failure) == ExitCode.BUG) {
            bugs.accept(late);
        }
    }
}
