package io.tidemark.pipeline.postgres;

import io.tidemark.pipeline.failure.RefusedForSafety;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds out from {@code postmaster.pid} which server runs on a data directory of this machine. Blocks. */
public final class RunningServer {
    /**
     * The file contains the second in which the process began. {@code pg_postmaster_start_time()} is later, after libraries are
     * loaded and shared memory is allocated. Source: PostgreSQL 17, {@code PostmasterMain} and {@code CreateLockFile}.
     */
    private static final Duration LONGEST_START = Duration.ofSeconds(5);

    private static final int STARTED_LINE = 2;
    private static final int PORT_LINE = 3;
    private static final int SOCKET_LINE = 4;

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

    /** Returns the present run on the directory; empty if there is none, or if its process is not visible from here. */
    public static Optional<Run> run(Path dataDirectory) throws IOException {
        Optional<Long> pid = on(dataDirectory);
        if (pid.isEmpty()) {
            return Optional.empty();
        }
        List<String> lines = lines(dataDirectory.resolve("postmaster.pid"));
        return lines.size() <= STARTED_LINE
                ? Optional.empty()
                : Optional.of(new Run(pid.get(), lines.get(STARTED_LINE).strip()));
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
        List<String> lines = lines(dataDirectory.resolve("postmaster.pid"));
        if (lines.size() <= PORT_LINE || !lines.get(STARTED_LINE).strip().matches("[0-9]{1,12}")) {
            return false;
        }
        Instant began =
                Instant.ofEpochSecond(Long.parseLong(lines.get(STARTED_LINE).strip()));
        return lines.get(PORT_LINE).strip().equals(Integer.toString(port))
                && !started.isBefore(began)
                && started.isBefore(began.plus(LONGEST_START));
    }

    /**
     * Returns the server's process id; empty if no server runs, even if a dead one has left its file.
     *
     * @throws RefusedForSafety if the file cannot be understood
     */
    public static Optional<Long> on(Path dataDirectory) throws IOException {
        Path file = dataDirectory.resolve("postmaster.pid");
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        String first = lines(file).get(0).strip();
        if (!first.matches("-?[1-9][0-9]{0,9}")) {
            throw new RefusedForSafety(
                    file + " does not say which process runs here",
                    "make sure that no server runs on this directory, in a container or on another host either, then move the"
                            + " file away: two servers on one directory destroy it");
        }
        // A single-user server writes its process id with a minus.
        long pid = Math.abs(Long.parseLong(first));
        return isAlive(pid) && !runsElsewhere(pid, dataDirectory) ? Optional.of(pid) : Optional.empty();
    }

    /** The second line is the data directory's path, which may contain any byte but a line feed. */
    static List<String> lines(Path file) throws IOException {
        return List.of(Files.readString(file, StandardCharsets.ISO_8859_1).split("\n", -1));
    }

    /** Returns host and port of the server's Unix socket, or of the loopback address if it has none. Empty if no server runs there. */
    public static Optional<Map<String, String>> address(Path dataDirectory) throws IOException {
        List<String> lines = on(dataDirectory).isEmpty() ? List.of() : lines(dataDirectory.resolve("postmaster.pid"));
        if (lines.size() <= SOCKET_LINE) {
            return Optional.empty();
        }
        String socket = lines.get(SOCKET_LINE).strip();
        return Optional.of(
                socket.isEmpty()
                        ? Map.of(
                                "host",
                                "127.0.0.1",
                                "port",
                                lines.get(PORT_LINE).strip(),
                                "sslmode",
                                "prefer")
                        : Map.of(
                                "host",
                                socket.startsWith("@")
                                        ? socket
                                        : dataDirectory.resolve(socket).toString(),
                                "port",
                                lines.get(PORT_LINE).strip()));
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
