package io.tidemark.pipeline.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** A process that counts as the server of a data directory: it works there, and {@code postmaster.pid} names it. */
public final class StandInServer implements AutoCloseable {
    private final Path data;
    private final Process process;

    public StandInServer(Path data) throws IOException {
        this.data = data;
        this.process = new ProcessBuilder("cat").directory(data.toFile()).start();
        says("starting");
    }

    void says(String status) throws IOException {
        Files.writeString(
                data.resolve("postmaster.pid"),
                process.pid() + "\n" + data + "\n1800000000\n5432\n\n\n\n" + status + "\n");
    }

    /** Returns the temporary files in {@code pg_wal}. */
    public List<Path> temporaryFiles() throws IOException {
        try (Stream<Path> files = Files.list(data.resolve("pg_wal"))) {
            return files.filter(file -> file.toFile().getName().startsWith("xlogtemp."))
                    .toList();
        }
    }

    public void awaitTemporaryFiles(int count) throws Exception {
        await(() -> temporaryFiles().size() == count);
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        long start = System.nanoTime();
        while (!condition.call()) {
            if (System.nanoTime() - start > Duration.ofSeconds(60).toNanos()) {
                throw new TimeoutException("pg_wal has other temporary files than expected");
            }
            LockSupport.parkNanos(1_000_000);
        }
    }

    /** Ends the process as kill -9 does, which leaves {@code postmaster.pid}. */
    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
