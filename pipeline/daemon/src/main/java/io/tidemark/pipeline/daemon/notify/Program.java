package io.tidemark.pipeline.daemon.notify;

import io.tidemark.pipeline.base.failure.DeadlinePassed;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.host.OwnFile;
import io.tidemark.pipeline.base.host.ShellWord;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs a program for each message, without a shell. What it prints is dropped, because it may show a secret of its own. */
record Program(Path file) implements Receiver {
    /** Fails unless this user can run the program, and only root or this user can have written it. */
    void requireUsable() {
        if (!Files.isRegularFile(file) || !Files.isExecutable(file)) {
            throw new UsageError(
                    "notify.program " + file + " is not a file that this user can run",
                    "name one program, without arguments, and make it executable");
        }
        try {
            OwnFile.of(file).requireTrusted("notify.program");
        } catch (IOException e) {
            throw new UsageError("notify.program " + file + " cannot be read: " + SystemWords.of(e), e);
        }
    }

    @Override
    public void send(Notice notice) {
        requireUsable();
        Process process = start(notice);
        try {
            try (OutputStream in = process.getOutputStream()) {
                in.write((notice.text() + "\n").getBytes(StandardCharsets.UTF_8));
            } catch (IOException didNotRead) {
                // A program need not read the text. Its exit code decides.
            }
            if (!process.waitFor(DEADLINE.toSeconds(), TimeUnit.SECONDS)) {
                throw new DeadlinePassed("notify.program " + file + " has not ended within " + DEADLINE.toSeconds()
                        + " s, and was killed");
            }
            if (process.exitValue() != 0) {
                throw new StoreFailed(
                        "notify.program " + file + " has ended with exit code " + process.exitValue(),
                        "to see what it prints, run it yourself: echo text | " + ShellWord.of(file) + " test subject");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new DeadlinePassed("notify.program " + file + " was interrupted", e);
        } finally {
            if (process.isAlive()) {
                List<ProcessHandle> children = process.descendants().toList();
                process.destroyForcibly();
                children.forEach(ProcessHandle::destroyForcibly);
            }
        }
    }

    private Process start(Notice notice) {
        ProcessBuilder builder = new ProcessBuilder(
                        file.toString(), notice.state().word(), notice.subject())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        // Only the service itself speaks to systemd.
        builder.environment().remove("NOTIFY_SOCKET");
        try {
            return builder.start();
        } catch (IOException e) {
            throw new UsageError("notify.program " + file + " cannot be started: " + SystemWords.of(e), e);
        }
    }
}
