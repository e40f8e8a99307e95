package io.tidemark.pipeline.restore.host;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.pipeline.base.failure.Busy;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.host.MountedDirectories;
import io.tidemark.pipeline.base.host.OwnSession;
import io.tidemark.pipeline.repository.filling.DirectoryUsers;
import io.tidemark.pipeline.repository.filling.FillingDirectory;
import io.tidemark.pipeline.repository.filling.FuseSupport;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Runs {@code tidemark-fs}, the file system through which the server of an instant recovery reads. The methods block. */
public record FileSystemProgram(Path program) {
    private static final int CANNOT_RESERVE = 3;
    private static final int MOST_OUTPUT_BYTES = 4096;

    /** See {@link FuseSupport#obstacle}. */
    public Optional<String> obstacle() {
        return FuseSupport.obstacle(program);
    }

    /** Mounts on a new directory in this one, and removes it again. Returns why that has failed. */
    public Optional<String> obstacleIn(Path directory) {
        try {
            Path trial = Files.createTempDirectory(directory, ".tidemark-mount-");
            try {
                Ended ended = run(directory, program.toString(), "try", trial.toString());
                return ended.code() == 0
                        ? Optional.empty()
                        : Optional.of("a trial mount has failed: " + ended.output());
            } finally {
                Files.delete(trial);
            }
        } catch (IOException e) {
            return Optional.of("a trial mount has failed: " + SystemWords.of(e));
        }
    }

    /** Takes the room of all missing pages. Returns what the user should know. */
    public List<String> reserve(FillingDirectory filling) {
        Ended ended = run(filling.path(), program.toString(), "reserve");
        if (ended.code() == CANNOT_RESERVE) {
            return List.of(
                    "this file system cannot reserve room: keep the size of the backup free until the filling has ended");
        }
        if (ended.code() != 0) {
            throw new StoreFailed(
                    "'" + filling.dataDirectory() + "': " + ended.output(),
                    "the restore is unfinished and its directory cannot be started: make room and run it again");
        }
        return List.of();
    }

    /**
     * Mounts, and returns when the server can start. The process outlives this one. If a server still runs there, it is stopped first.
     *
     * @param filler the command that delivers the pages
     * @return what the file system has said meanwhile
     */
    public String start(FillingDirectory filling, List<String> filler) throws IOException {
        if (Files.notExists(filling.log())) {
            Files.createFile(
                    filling.log(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
        long logged = Files.size(filling.log());
        Process process = OwnSession.of(Stream.concat(Stream.of(program.toString(), "serve"), filler.stream())
                        .toList())
                .directory(filling.path().toFile())
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectError(Redirect.appendTo(filling.log().toFile()))
                .start();
        boolean isMounted;
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            isMounted = "mounted".equals(output.readLine());
        }
        String said;
        try (InputStream log = Files.newInputStream(filling.log())) {
            log.skipNBytes(logged);
            said = messages(log);
        }
        if (!isMounted) {
            throw new RefusedForSafety("the files of '" + filling.dataDirectory() + "' cannot be mounted: " + said);
        }
        return said;
    }

    /** Stops the server of a filling in immediate mode, if it runs. */
    public void stopServer(FillingDirectory filling) {
        Ended ended = run(filling.path(), program.toString(), "stop-server");
        if (ended.code() != 0) {
            throw new PostgresFailed("'" + filling.dataDirectory() + "': " + ended.output());
        }
    }

    /** Ends the file system and its filler, and unmounts. The file system waits until its server has stopped. */
    public static void stop(FillingDirectory filling, Scheduler timer) throws IOException {
        for (int tenths = 0; ; tenths++) {
            OptionalLong process = filling.process();
            if (process.isEmpty()) {
                break;
            }
            FillingDirectory.fileSystem(process.getAsLong()).ifPresent(ProcessHandle::destroy);
            if (tenths == 600) {
                throw new Busy(
                        "the filling of '" + filling.dataDirectory() + "' does not end",
                        "stop its server, and then process " + process.getAsLong() + ", " + FillingDirectory.PROGRAM);
            }
            awaitDone(Mono.delay(Duration.ofMillis(100), timer));
        }
        unmount(filling);
    }

    /** Does the same at once, for a filling whose files no server needs. Its lock may be gone, and a server may run beside it. */
    public static void kill(FillingDirectory filling, Scheduler timer) throws IOException {
        List<ProcessHandle> all = new DirectoryUsers(filling.dataDirectory())
                .fileSystems().stream()
                        .flatMap(found -> ProcessHandle.of(found.process()).stream())
                        .flatMap(process -> Stream.concat(Stream.of(process), process.descendants()))
                        .toList();
        all.forEach(ProcessHandle::destroyForcibly);
        // A process that has ended has no program any more, even if nobody has collected it.
        for (int tenths = 0; all.stream().anyMatch(one -> one.info().command().isPresent()); tenths++) {
            if (tenths == 600) {
                throw new Busy(
                        "the filling of '" + filling.dataDirectory() + "' does not end", "see whether its disk hangs");
            }
            awaitDone(Mono.delay(Duration.ofMillis(100), timer));
        }
        unmount(filling);
    }

    /** Detaches the mount, if there is one. Files that are open stay usable. */
    public static void unmount(FillingDirectory filling) throws IOException {
        while (isMounted(filling)) {
            Ended ended = run(
                    filling.dataDirectory(),
                    FuseSupport.helper().map(Path::toString).orElse(FuseSupport.HELPER),
                    "-u",
                    "-z",
                    filling.mountPoint().toString());
            if (ended.code() != 0 && isMounted(filling)) {
                throw new IOException("cannot unmount '" + filling.mountPoint() + "': " + ended.output());
            }
        }
    }

    private static boolean isMounted(FillingDirectory filling) throws IOException {
        return MountedDirectories.mountPoints().contains(filling.mountPoint().toString());
    }

    private record Ended(int code, String output) {}

    private static Ended run(Path directory, String... command) {
        try {
            Process process = new ProcessBuilder(command)
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .start();
            try (InputStream output = process.getInputStream()) {
                String said = messages(output);
                return new Ended(await(Mono.fromFuture(process.onExit())).exitValue(), said);
            }
        } catch (IOException e) {
            return new Ended(-1, "cannot run " + command[0] + ": " + SystemWords.of(e));
        }
    }

    /** Returns the lines in one, without the time and the name before each. */
    private static String messages(InputStream output) throws IOException {
        return new String(output.readNBytes(MOST_OUTPUT_BYTES), StandardCharsets.UTF_8)
                .lines()
                .map(line -> line.replaceFirst("^\\S+ " + FillingDirectory.PROGRAM + ": ", ""))
                .collect(Collectors.joining("; "));
    }
}
