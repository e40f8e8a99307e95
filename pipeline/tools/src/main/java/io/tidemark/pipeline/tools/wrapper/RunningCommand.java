package io.tidemark.pipeline.tools.wrapper;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A command that runs in a shell, with this process's input, output and working directory. Closing it ends the command and its
 * child processes.
 */
final class RunningCommand implements AutoCloseable {
    /**
     * The highest exit code that a command chooses itself. PostgreSQL and shells use higher ones for commands that a signal has
     * ended, or that could not be run.
     */
    static final int HIGHEST_OWN_EXIT_CODE = 125;

    private final Process process;

    private RunningCommand(Process process) {
        this.process = process;
    }

    static RunningCommand start(String command) throws IOException {
        return new RunningCommand(
                new ProcessBuilder("/bin/sh", "-c", command).inheritIO().start());
    }

    void whenEnded(Runnable then) {
        CompletableFuture<Void> ignored = process.onExit().thenRun(then);
    }

    /** Waits for the end, and returns the exit code. It is 128 plus the signal's number if a signal has ended the command. */
    int await() throws InterruptedException {
        return process.waitFor();
    }

    @Override
    public void close() {
        if (process.isAlive()) {
            List<ProcessHandle> all = process.descendants().toList();
            process.destroy();
            all.forEach(ProcessHandle::destroy);
        }
    }
}
