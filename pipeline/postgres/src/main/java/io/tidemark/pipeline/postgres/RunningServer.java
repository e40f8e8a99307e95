package io.tidemark.pipeline.postgres;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.UsageError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** Finds out from {@code postmaster.pid} which server runs on a data directory of this machine. Blocks. */
public final class RunningServer {
    /**
     * The file contains the second in which the process began. {@code pg_postmaster_start_time()} is later, after libraries are
     * loaded and shared memory is allocated. Source: PostgreSQL 17, {@code PostmasterMain} and {@code CreateLockFile}.
     */
    private static final Duration LONGEST_START = Duration.ofSeconds(5);

    private RunningServer() {}

    /**
     * One run of a server, from its start to its end.
     *
     * @param started start time, as it is written in the file
     */
    public record Run(long pid, String started) {
        /**
         * How many processes may be between the server and the caller: archiver, shell, launcher, client, and wrappers of an
         * administrator.
         */
        private static final int MOST_GENERATIONS = 12;

        /**
         * Returns whether the server has started a process, directly or through other processes. A call that a person makes is not
         * the server's.
         */
        public boolean hasStarted(long process) {
            Optional<ProcessHandle> ancestor = ProcessHandle.of(process);
            for (int i = 0; i < MOST_GENERATIONS && ancestor.isPresent(); i++) {
                if (ancestor.get().pid() == pid) {
                    return true;
                }
                ancestor = ancestor.get().parent();
            }
            return false;
        }
    }

    /** Whether a server runs on a directory, which need not exist. Fails with a {@link UsageError} if this user may not look. */
    public static boolean runsIn(Path dataDirectory) {
        try {
            return Files.exists(dataDirectory) && on(dataDirectory).isPresent();
        } catch (IOException e) {
            throw new UsageError(
                    "cannot look at " + dataDirectory + ": " + SystemWords.of(e),
                    "run the command as the server's user: sudo -u postgres tidemark ...",
                    e);
        }
    }

    /** Returns the present run on the directory; empty if there is none, or if its process is not visible from here. */
    public static Optional<Run> run(Path dataDirectory) throws IOException {
        Optional<Long> pid = on(dataDirectory);
        if (pid.isEmpty()) {
            return Optional.empty();
        }
        return PostmasterPid.read(dataDirectory)
                .started()
                .map(time -> new Run(pid.get(), Long.toString(time.getEpochSecond())));
    }

    /**
     * Whether the server on this directory is the one that gave these answers. Another node of the cluster may have the same
     * system identifier.
     *
     * @param started what {@code pg_postmaster_start_time()} returned
     * @param port the server's setting
     */
    public static boolean isOn(Path dataDirectory, Instant started, int port) throws IOException {
        if (on(dataDirectory).isEmpty()) {
            return false;
        }
        PostmasterPid file = PostmasterPid.read(dataDirectory);
        return file.port().equals(Integer.toString(port))
                && file.started()
                        .filter(began -> !started.isBefore(began) && started.isBefore(began.plus(LONGEST_START)))
                        .isPresent();
    }

    /**
     * Returns the server's process id; empty if no server runs, even if a dead one has left its file.
     *
     * @throws RefusedForSafety if the file cannot be understood
     */
    public static Optional<Long> on(Path dataDirectory) throws IOException {
        Path file = dataDirectory.resolve(PostmasterPid.NAME);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        long pid = PostmasterPid.read(dataDirectory)
                .pid()
                .orElseThrow(() -> new RefusedForSafety(
                        file + " does not say which process runs here",
                        "make sure that no server runs on this directory, in a container or on another host either, then move the"
                                + " file away: two servers on one directory destroy it"));
        return isAlive(pid) && !runsElsewhere(pid, dataDirectory) ? Optional.of(pid) : Optional.empty();
    }

    /** Returns host and port of the server's Unix socket, or of the loopback address if it has none. Empty if no server runs there. */
    public static Optional<Map<String, String>> address(Path dataDirectory) throws IOException {
        if (on(dataDirectory).isEmpty()) {
            return Optional.empty();
        }
        PostmasterPid file = PostmasterPid.read(dataDirectory);
        if (file.port().isEmpty()) {
            return Optional.empty();
        }
        String socket = file.socketDirectory();
        if (socket.isEmpty()) {
            return Optional.of(Map.of("host", "127.0.0.1", "port", file.port(), "sslmode", "prefer"));
        }
        String host =
                socket.startsWith("@") ? socket : dataDirectory.resolve(socket).toString();
        return Optional.of(Map.of("host", host, "port", file.port()));
    }

    private static boolean isAlive(long pid) {
        return ProcessHandle.of(pid).isPresent();
    }

    // Whether the process id has been given to another program. The working directory of a server is its data
    // directory. If that may not be read, the process counts as the server.
    private static boolean runsElsewhere(long pid, Path dataDirectory) {
        try {
            return !Files.isSameFile(Path.of("/proc", Long.toString(pid), "cwd"), dataDirectory);
        } catch (IOException | SecurityException e) {
            return false;
        }
    }
}
