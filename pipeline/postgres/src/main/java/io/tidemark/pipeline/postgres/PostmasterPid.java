package io.tidemark.pipeline.postgres;

import io.tidemark.pipeline.base.file.WholeFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The content of {@code postmaster.pid}. A starting server adds one line after the other, and a line that it has not written yet reads as
 * empty. Source: PostgreSQL 17, pidfile.h.
 */
public final class PostmasterPid {
    public static final String NAME = "postmaster.pid";

    private static final int PID_LINE = 0;
    private static final int START_TIME_LINE = 2;
    private static final int PORT_LINE = 3;
    private static final int SOCKET_LINE = 4;
    private static final int SHARED_MEMORY_LINE = 6;
    private static final int STATUS_LINE = 7;

    private final List<String> lines;

    private PostmasterPid(List<String> lines) {
        this.lines = lines;
    }

    /** Reads the file of a data directory. Blocks. */
    public static PostmasterPid read(Path dataDirectory) throws IOException {
        // The paths in the file may contain any byte but a line feed, so bytes that are not UTF-8 must not be an error.
        String text = WholeFile.SMALL.utf8(dataDirectory.resolve(NAME));
        return new PostmasterPid(List.of(text.split("\n", -1)));
    }

    /** Does the same; empty if the file does not exist or cannot be read. */
    public static Optional<PostmasterPid> ifReadable(Path dataDirectory) {
        try {
            return Optional.of(read(dataDirectory));
        } catch (IOException unknown) {
            return Optional.empty();
        }
    }

    /** Returns the server's process id; empty if the first line is not one. */
    public Optional<Long> pid() {
        // A single-user server writes its process id with a minus.
        return line(PID_LINE).matches("-?[1-9][0-9]{0,9}")
                ? Optional.of(Math.abs(Long.parseLong(line(PID_LINE))))
                : Optional.empty();
    }

    /** Returns the second in which the process began. */
    public Optional<Instant> started() {
        return line(START_TIME_LINE).matches("[0-9]{1,12}")
                ? Optional.of(Instant.ofEpochSecond(Long.parseLong(line(START_TIME_LINE))))
                : Optional.empty();
    }

    public String port() {
        return line(PORT_LINE);
    }

    /** Returns the directory of the first Unix socket; empty if the server has none. */
    public String socketDirectory() {
        return line(SOCKET_LINE);
    }

    /** Returns key and id of the System V segment, with blanks between them. */
    String sharedMemory() {
        return line(SHARED_MEMORY_LINE);
    }

    /** Returns whether the server accepts connections. A hot standby does so during its recovery too. */
    public boolean isReady() {
        return line(STATUS_LINE).equals("ready");
    }

    /** Returns whether the start is over. Without {@code hot_standby}, a standby still accepts no connections. */
    public boolean hasStarted() {
        return isReady() || isStopping() || line(STATUS_LINE).equals("standby");
    }

    public boolean isStopping() {
        return line(STATUS_LINE).equals("stopping");
    }

    private String line(int index) {
        return index < lines.size() ? lines.get(index).strip() : "";
    }
}
