package io.tidemark.pipeline.daemon;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.postgres.RunningServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Remembers for which servers the daemon has worked, and when it was last called. A daemon that a command has started should
 * end when it is no longer needed. May be called from any thread.
 */
final class ServedServers {
    private final Clock clock;
    private final Set<Path> dataDirectories = new HashSet<>();
    private Instant lastCall;
    private int underWay;
    private boolean seenGone;
    private boolean rests = true;

    ServedServers(Clock clock) {
        this.clock = clock;
        this.lastCall = clock.instant();
    }

    /** Open while a call is being worked on. */
    interface Busy extends AutoCloseable {
        @Override
        void close();
    }

    /** Registers a call. PostgreSQL runs its commands in the data directory; people may run them in any directory. Blocks. */
    Busy called(Path workingDirectory) {
        boolean server = Files.exists(workingDirectory.resolve("postmaster.pid"));
        synchronized (this) {
            underWay++;
            rests = false;
            if (server) {
                dataDirectories.add(workingDirectory);
                seenGone = false;
            }
        }
        return this::done;
    }

    private synchronized void done() {
        underWay--;
        lastCall = clock.instant();
    }

    /** Returns true once after each period of work, when nothing was asked for this long. */
    synchronized boolean beginsToRest(Duration quiet) {
        if (rests || underWay > 0 || Duration.between(lastCall, clock.instant()).compareTo(quiet) < 0) {
            return false;
        }
        rests = true;
        return true;
    }

    /** Returns why the daemon is no longer needed; null if it still is. Blocks. */
    @Nullable
    String whyNotNeeded(Duration idle) {
        Set<Path> directories;
        synchronized (this) {
            if (underWay > 0) {
                return null;
            }
            if (Duration.between(lastCall, clock.instant()).compareTo(idle) >= 0) {
                return "nothing was asked of it for " + idle.toSeconds() + " s";
            }
            directories = Set.copyOf(dataDirectories);
        }
        boolean gone = !directories.isEmpty() && directories.stream().noneMatch(ServedServers::isServed);
        synchronized (this) {
            // A server that is being restarted is gone for a moment. So it counts as stopped only after two looks.
            boolean before = seenGone;
            seenGone = gone;
            return gone && before ? "the servers that it worked for have stopped" : null;
        }
    }

    /** Returns whether a server runs that has called, or that is in one of these directories. Blocks. */
    boolean isAnyRunning(List<Path> configured) {
        Set<Path> directories = new HashSet<>(configured);
        synchronized (this) {
            directories.addAll(dataDirectories);
        }
        return directories.stream().anyMatch(ServedServers::isServed);
    }

    private static boolean isServed(Path dataDirectory) {
        try {
            return RunningServer.on(dataDirectory).isPresent();
        } catch (IOException | RefusedForSafety notKnown) {
            return true;
        }
    }
}
