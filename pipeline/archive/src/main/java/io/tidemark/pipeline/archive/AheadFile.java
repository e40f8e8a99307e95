package io.tidemark.pipeline.archive;

import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.repository.stage.DurableFile;
import io.tidemark.pipeline.repository.stage.FileStamp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;

/**
 * One segment that waits in {@code pg_wal} under a name of ours, exactly as the server will read it. {@link WritingAhead} has the rules. The
 * file is removed when this object is closed, and by itself when its server ends or the disk gets short. For any thread.
 */
final class AheadFile implements AutoCloseable {
    /** pg_rewind fails if a file disappears that it has listed. So the file must be gone sooner than that program can follow a stop. */
    private static final long WATCH_MILLIS = 100;

    private final Path path;
    private final WritingAhead rules;
    private final WritingAhead.Conditions conditions;
    private final Scheduler files;
    private final Disposable.Swap watching = Disposables.swap();

    /** Held while the file is renamed or removed. Only threads that may block take it. */
    private final Object renaming = new Object();

    /** Null until the whole file has its name. */
    private volatile @Nullable FileStamp written;

    private volatile boolean closed;

    /** @param conditions as they were before the first byte was written */
    AheadFile(Path path, WritingAhead rules, WritingAhead.Conditions conditions, Scheduler files) {
        this.path = path;
        this.rules = rules;
        this.conditions = conditions;
        this.files = files;
    }

    /** Returns what writes the content, and begins to watch the server and the disk. */
    DurableFile writer(DurableFile.Synchronising synchronising) {
        watchLater();
        return new DurableFile(path, unfinished().toFile().getName(), files, synchronising, rename -> {
            synchronized (renaming) {
                requireOpen();
                rename.run();
                written = FileStamp.of(path);
            }
        });
    }

    private Path unfinished() {
        return Path.of(path + ".part");
    }

    /** Renames the file to the request's destination. Fails if a file that is written now could have other content. Blocks. */
    void moveTo(FetchRequest request, Path destination) throws IOException {
        synchronized (renaming) {
            requireOpen();
            if (rules.conditions(request).filter(conditions::equals).isEmpty()
                    || !FileStamp.of(path).equals(written)) {
                throw new IOException(path + " is out of date");
            }
            Files.move(path, destination, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private void requireOpen() throws IOException {
        if (closed) {
            throw new IOException(path + " was given up");
        }
    }

    private void watchLater() {
        try {
            watching.replace(files.schedule(this::watch, WATCH_MILLIS, TimeUnit.MILLISECONDS));
        } catch (RejectedExecutionException processEnds) {
            close();
        }
    }

    private void watch() {
        if (rules.mayKeep(conditions)) {
            watchLater();
        } else {
            close();
        }
    }

    /** Returns at once. The file is removed on the scheduler for files, whose tasks the process waits for at its end. */
    @Override
    public void close() {
        closed = true;
        watching.dispose();
        try {
            var unused = files.schedule(this::remove);
        } catch (RejectedExecutionException processEnds) {
            remove();
        }
    }

    private void remove() {
        synchronized (renaming) {
            WritingAhead.remove(unfinished());
            WritingAhead.remove(path);
        }
    }
}
