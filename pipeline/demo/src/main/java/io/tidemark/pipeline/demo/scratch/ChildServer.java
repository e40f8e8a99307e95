package io.tidemark.pipeline.demo.scratch;

import io.tidemark.pipeline.base.file.WholeFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A server in its own process. It can be killed, and started again with the same ports and data. Its standard input is a pipe
 * from this process. If a program reads it, the program notices when this process ends, for whatever reason.
 */
public final class ChildServer {
    private static final int TWENTIETHS = 1_200;
    private static final int LOG_CHARACTERS = 6_000;

    private final List<String> command;
    private final Map<String, String> environment;
    private final Path log;
    private final List<Integer> ports;
    private final @Nullable Path home;
    private @Nullable Process process;

    /**
     * @param ports the ports on which the server listens when it is ready
     * @param log the file for all its output
     */
    public ChildServer(List<String> command, Map<String, String> environment, List<Integer> ports, Path log) {
        this(command, environment, ports, log, null);
    }

    private ChildServer(
            List<String> command, Map<String, String> environment, List<Integer> ports, Path log, @Nullable Path home) {
        this.home = home;
        this.command = List.copyOf(command);
        this.environment = Map.copyOf(environment);
        this.ports = List.copyOf(ports);
        this.log = log;
    }

    /** Returns the same server with a working directory of its own. Of this process's environment it gets only the PATH. */
    public ChildServer isolatedIn(Path directory) {
        return new ChildServer(command, environment, ports, log, directory);
    }

    /** Returns a port on which nothing listens at this moment. */
    public static int freePort() {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Starts the server, and returns when it listens.
     *
     * @throws UncheckedIOException if it ends, if it does not listen within a minute, or if this thread is interrupted
     */
    public void start() {
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectInput(ProcessBuilder.Redirect.PIPE)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        if (home != null) {
            builder.directory(home.toFile()).environment().keySet().retainAll(Set.of("PATH"));
        }
        builder.environment().putAll(environment);
        try {
            Process started = builder.start();
            process = started;
            for (int port : ports) {
                awaitPort(port, started);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot run " + command.get(0), e);
        }
    }

    private void awaitPort(int port, Process started) throws IOException {
        for (int twentieths = 0; !listens(port); twentieths++) {
            if (twentieths > TWENTIETHS
                    || !started.isAlive()
                    || Thread.currentThread().isInterrupted()) {
                kill();
                throw new IOException("nothing listens on port " + port + "; the server says\n" + lastLog());
            }
            LockSupport.parkNanos(50_000_000);
        }
    }

    private static boolean listens(int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 1_000);
            return true;
        } catch (IOException refused) {
            return false;
        }
    }

    /** Returns the end of the server's output. */
    public String lastLog() {
        try {
            return WholeFile.endOf(log, LOG_CHARACTERS);
        } catch (IOException e) {
            return "nothing: " + e;
        }
    }

    /** Returns the process of the running server. */
    public Process process() {
        return Objects.requireNonNull(process, "it does not run");
    }

    /** Kills the server and its child processes with kill -9, and waits until it has ended. */
    public void kill() {
        Process running = process;
        if (running == null) {
            return;
        }
        new ProcessTree(running.toHandle()).kill();
        // The ports are free only when the last thread of the process has ended.
        running.destroyForcibly().onExit().join();
        process = null;
    }
}
