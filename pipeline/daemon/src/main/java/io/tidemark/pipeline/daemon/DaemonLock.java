package io.tidemark.pipeline.daemon;

import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.host.lock.LockFile;
import io.tidemark.pipeline.daemon.protocol.SocketPlace;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The lock that a daemon holds while it runs. If the daemon is killed, the system releases the lock. The file contains a line about its holder. */
final class DaemonLock implements AutoCloseable {
    private final LockFile lock;

    private DaemonLock(LockFile lock) {
        this.lock = lock;
    }

    /**
     * Takes the lock. Returns empty if another daemon has it. Blocks.
     *
     * @param holder the line about this daemon that others can read: its kind first, then its process
     */
    static Optional<DaemonLock> take(SocketPlace place, String holder) {
        place.make();
        try {
            Optional<LockFile> taken = LockFile.take(place.lock());
            if (taken.isPresent()) {
                taken.get().write(holder + "\n");
            }
            return taken.map(DaemonLock::new);
        } catch (IOException e) {
            throw new StoreFailed("cannot lock " + place.lock() + ": " + e, e);
        }
    }

    /** Returns the line about the daemon that has the lock; it may still be empty. Null if no daemon has it. Blocks. */
    static @Nullable String holder(SocketPlace place) {
        try {
            return LockFile.holder(place.lock()).map(String::strip).orElse(null);
        } catch (IOException e) {
            throw new StoreFailed("cannot look at the lock " + place.lock() + ": " + e, e);
        }
    }

    @Override
    public void close() {
        try {
            lock.close();
        } catch (IOException e) {
            throw new StoreFailed("cannot close the daemon's lock: " + e, e);
        }
    }
}
