package io.tidemark.pipeline.instant.filling;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.pipeline.repository.filling.DirectoryUsers;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * The I/O workers of PostgreSQL 18 and later keep their files open for good, and read for all sessions. On SIGINT one ends between two reads, and
 * the server starts another. Source: PostgreSQL 18, {@code IoWorkerMain} (method_worker.c).
 */
final class IoWorkers {
    private static final Duration TICK = Duration.ofMillis(20);
    private static final int MOST_TICKS = 250;

    private IoWorkers() {}

    /** Restarts those that still use the detached mount. They go one after the other, so that reads go on. Blocks. */
    static void restart(DirectoryUsers users, Scheduler timer) throws IOException {
        for (DirectoryUsers.User worker : users.ofDetachedMount()) {
            ProcessHandle process =
                    worker.isIoWorker() ? ProcessHandle.of(worker.process()).orElse(null) : null;
            if (process == null) {
                continue;
            }
            // Java can send only SIGTERM and SIGKILL. If the signal fails, the status goes on naming the worker.
            Process kill = new ProcessBuilder("/bin/sh", "-c", "kill -s INT " + process.pid())
                    .redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.DISCARD)
                    .start();
            boolean isSent = await(Mono.fromFuture(kill.onExit())).exitValue() == 0;
            for (int ticks = 0; isSent && ticks < MOST_TICKS && process.isAlive(); ticks++) {
                awaitDone(Mono.delay(TICK, timer));
            }
        }
    }
}
