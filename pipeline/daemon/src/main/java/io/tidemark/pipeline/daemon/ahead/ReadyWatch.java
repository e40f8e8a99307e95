package io.tidemark.pipeline.daemon.ahead;

import java.io.IOException;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;

/**
 * Notices when files appear in the {@code archive_status} of a server, as the operating system reports it. Where the system
 * does not report it, nothing is lost: each call of the server looks there too.
 */
final class ReadyWatch implements Disposable {
    private final Scheduler files;
    private final Map<WatchKey, Runnable> told = new HashMap<>();
    private final Disposable.Swap listening = Disposables.swap();
    private @Nullable WatchService service;
    private boolean disposed;

    ReadyWatch(Scheduler files) {
        this.files = files;
    }

    /**
     * Watches a directory. Blocks.
     *
     * @param appeared called on a thread that may block, once for several files
     */
    synchronized void watch(Path directory, Runnable appeared) {
        if (disposed) {
            return;
        }
        try {
            if (service == null) {
                WatchService opened = FileSystems.getDefault().newWatchService();
                service = opened;
                listening.update(files.schedule(() -> listen(opened)));
            }
            told.put(directory.register(service, StandardWatchEventKinds.ENTRY_CREATE), appeared);
        } catch (IOException | UnsupportedOperationException noMoreWatches) {
            // The calls of the server are enough.
            return;
        }
    }

    private void listen(WatchService from) {
        try {
            while (true) {
                WatchKey key = from.take();
                key.pollEvents();
                Runnable appeared = appeared(key);
                if (key.reset() && appeared != null) {
                    appeared.run();
                }
            }
        } catch (ClosedWatchServiceException end) {
            return;
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized @Nullable Runnable appeared(WatchKey key) {
        return told.get(key);
    }

    @Override
    public void dispose() {
        WatchService open;
        synchronized (this) {
            disposed = true;
            open = service;
        }
        if (open != null) {
            try {
                open.close();
            } catch (IOException e) {
                listening.dispose();
            }
        }
    }

    @Override
    public synchronized boolean isDisposed() {
        return disposed;
    }
}
