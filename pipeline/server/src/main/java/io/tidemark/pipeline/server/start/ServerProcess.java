package io.tidemark.pipeline.server.start;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.base.host.OwnSession;
import io.tidemark.pipeline.postgres.PostmasterPid;
import io.tidemark.pipeline.postgres.RunningServer;
import io.tidemark.pipeline.postgres.ShortProgram;
import io.tidemark.sinks.local.FileOwner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A PostgreSQL server that this process has started. It goes on running when this process ends. Blocks. */
public final class ServerProcess {
    private static final Pattern REPLAYING = Pattern.compile("startup +(?:recovering|waiting for) ([0-9A-F]{24})");

    /** Null if another process has started the server. */
    private final @Nullable Process starter;

    private final Path data;
    private final ServerLog log;

    private ServerProcess(@Nullable Process starter, Path data, ServerLog log) {
        this.starter = starter;
        this.data = data;
        this.log = log;
    }

    /**
     * Starts the server, and returns at once.
     *
     * @param command the server itself, or a program that starts it and ends
     * @param log gets the output of the command appended
     */
    public static ServerProcess launch(List<String> command, Path data, Path log) {
        try {
            requireUnprivileged();
            if (Files.notExists(log)) {
                Files.createFile(
                        log, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            }
            ServerLog logged = new ServerLog(log, data);
            Process starter = OwnSession.of(command)
                    .directory(data.toFile())
                    .redirectInput(Path.of("/dev/null").toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                    .start();
            return new ServerProcess(starter, data, logged);
        } catch (IOException e) {
            throw new PostgresFailed("cannot start PostgreSQL on '" + data + "': " + SystemWords.of(e), e);
        }
    }

    /** Returns the server that runs in a directory, or starts it. */
    static ServerProcess running(List<String> command, Path data, Path log) {
        return RunningServer.runsIn(data)
                ? new ServerProcess(null, data, new ServerLog(log, data))
                : launch(command, data, log);
    }

    /** Returns the program and the arguments of the server itself. Source: PostgreSQL 17, {@code CreateOptsFile}. */
    private List<String> command() throws IOException {
        return Stream.of(WholeFile.SMALL
                        .utf8(data.resolve("postmaster.opts"))
                        .strip()
                        .split(" \""))
                .map(word -> word.replaceFirst("\"$", ""))
                .toList();
    }

    /** Fails if this process is root's, because PostgreSQL would refuse to start. */
    public static void requireUnprivileged() {
        try {
            if (FileOwner.ofThisProcess() == 0) {
                throw new UsageError(
                        "PostgreSQL does not run as root, and this command starts a server",
                        "run it as PostgreSQL's user: sudo -u postgres tidemark …");
            }
        } catch (IOException notKnown) {
            // PostgreSQL says it itself then.
        }
    }

    public Path data() {
        return data;
    }

    boolean isRunning() {
        return starter != null && starter.isAlive() || postmaster().isPresent();
    }

    private Optional<Long> postmaster() {
        try {
            return RunningServer.on(data);
        } catch (IOException | RefusedForSafety beingWritten) {
            return Optional.empty();
        }
    }

    /** Returns whether a process is one of this server's. */
    boolean hasStarted(long process) {
        return postmaster()
                .filter(pid -> new RunningServer.Run(pid, "").hasStarted(process))
                .isPresent();
    }

    /** Returns whether the server accepts connections. A hot standby does so during its recovery too. A killed server leaves its file behind. */
    boolean isReady() {
        return postmaster().isPresent()
                && PostmasterPid.ifReadable(data).filter(PostmasterPid::isReady).isPresent();
    }

    /** Returns the port; empty before the server has written it down. */
    public String port() {
        return PostmasterPid.ifReadable(data).map(PostmasterPid::port).orElse("");
    }

    /** Returns the directory of the first Unix socket; empty if there is none. */
    public String socketDirectory() {
        return PostmasterPid.ifReadable(data)
                .map(PostmasterPid::socketDirectory)
                .orElse("");
    }

    /** Returns the segment that the title of the startup process names; empty if {@code update_process_title} is off. */
    Optional<WalSegmentName> replaying() {
        return postmaster().flatMap(ProcessHandle::of).stream()
                .flatMap(ProcessHandle::children)
                .map(child -> REPLAYING.matcher(title(child)))
                .filter(Matcher::find)
                .map(title -> title.group(1))
                .filter(WalSegmentName::isName)
                .map(WalSegmentName::parse)
                .findFirst();
    }

    /** Asks the server for a fast shutdown, and returns at once. */
    void stop() {
        if (!signal("INT")) {
            postmaster().flatMap(ProcessHandle::of).ifPresent(ProcessHandle::destroy);
        }
    }

    /** The server reads its configuration again before it accepts the next connection. */
    void reload() {
        if (!signal("HUP")) {
            throw new PostgresFailed(
                    "the server cannot be told to read its configuration again, so it is still closed",
                    "reload it, or start it if it has ended");
        }
    }

    private boolean signal(String name) {
        return postmaster()
                .flatMap(pid -> ShortProgram.answer(List.of("/bin/sh", "-c", "kill -" + name + " " + pid), Map.of()))
                .isPresent();
    }

    /** Returns the value that a start with the same command would give a setting; empty if the program does not tell. */
    Optional<String> setting(String name) {
        try {
            List<String> words = new ArrayList<>(command());
            words.addAll(1, List.of("-C", name));
            return ShortProgram.answer(words, Map.of())
                    .flatMap(answer -> answer.lines().reduce((earlier, last) -> last));
        } catch (IOException notStarted) {
            return Optional.empty();
        }
    }

    private static String title(ProcessHandle process) {
        try {
            return WholeFile.SMALL.text(Path.of("/proc", Long.toString(process.pid()), "cmdline"));
        } catch (IOException gone) {
            return "";
        }
    }

    ServerLog log() {
        return log;
    }
}
