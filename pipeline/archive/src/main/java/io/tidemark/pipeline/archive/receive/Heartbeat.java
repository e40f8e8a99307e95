package io.tidemark.pipeline.archive.receive;

import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.UsageError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;

/**
 * Shows a supervisor that a receiver does not hang: it sets the modification time of a file again and again, as long as the receiver's next
 * step is not overdue. A receiver that waits for a server or a store is not overdue, because each such wait has a shorter limit of its own.
 * A receiver that reaches both and still cannot stream has no heartbeat.
 */
public final class Heartbeat implements AutoCloseable {
    /** A stream sends a ping every 5 s, and gives up a piece after 30 s. One batch of messages can make a few pieces. */
    static final Duration WHILE_STREAMING = Duration.ofMinutes(2);
    /** A store is tried for five minutes, and a query may take one. */
    static final Duration WHILE_CONNECTING = Duration.ofMinutes(10);

    private static final Duration EVERY = Duration.ofSeconds(5);

    private final Scheduler timer;
    private final Disposable.Swap beating = Disposables.swap();
    private volatile long due;
    private volatile boolean isSuspended;

    /** Makes a heartbeat that writes no file yet. */
    public Heartbeat(Scheduler timer) {
        this.timer = timer;
        this.due = nanos() + WHILE_CONNECTING.toNanos();
    }

    /**
     * Begins to beat. Creates the file if it is missing, and never changes its content. Blocks.
     *
     * @throws UsageError if the file cannot be written
     */
    public void showIn(Path file) {
        try {
            touch(file);
        } catch (IOException e) {
            throw new UsageError(
                    "--heartbeat-file " + file + " cannot be written: " + SystemWords.of(e),
                    "name a file in a directory that exists, and in which this user may write");
        }
        beating.update(timer.schedulePeriodically(
                () -> beat(file), EVERY.toMillis(), EVERY.toMillis(), TimeUnit.MILLISECONDS));
    }

    /** Says that the receiver has made a step, and how long the next one may take. */
    void nextStepWithin(Duration limit) {
        due = nanos() + limit.toNanos();
    }

    /** Lets the file get old, whatever steps the receiver makes. */
    void suspend() {
        isSuspended = true;
    }

    void resume() {
        isSuspended = false;
    }

    private void beat(Path file) {
        if (isSuspended || nanos() - due > 0) {
            return;
        }
        try {
            touch(file);
        } catch (IOException ignored) {
            // The stream must go on. The supervisor notices that the file gets old.
        }
    }

    /** Setting the time needs no space, so it also works on a full disk. */
    private void touch(Path file) throws IOException {
        if (!Files.exists(file)) {
            Files.createFile(file);
        }
        Files.setLastModifiedTime(file, FileTime.fromMillis(timer.now(TimeUnit.MILLISECONDS)));
    }

    private long nanos() {
        return timer.now(TimeUnit.NANOSECONDS);
    }

    @Override
    public void close() {
        beating.dispose();
    }
}
