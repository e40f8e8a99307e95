package io.tidemark.pipeline.demo.scratch;

import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.file.WholeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs programs as the account of a scratch directory, and returns their output. The output goes to files, because a server
 * that outlives {@code pg_ctl} would keep a pipe open for ever. {@link #killAll} ends all programs that still run, with their
 * child processes.
 */
public final class Programs {
    private static final int KEPT_BYTES = 1 << 20;

    private static final String PATH = "/usr/local/bin:/usr/bin:/bin";
    private static final Duration PROBE_LIMIT = Duration.ofSeconds(30);

    private final Account account;
    private final Path outputs;
    private final Map<String, String> environment;
    private final Clock clock;
    private final Set<Process> running;

    /**
     * @param outputs an existing directory of the caller, for the output of programs
     * @param environment all variables that programs get
     */
    public Programs(Account account, Path outputs, Map<String, String> environment, Clock clock) {
        this(account, outputs, environment, clock, ConcurrentHashMap.newKeySet());
    }

    private Programs(
            Account account, Path outputs, Map<String, String> environment, Clock clock, Set<Process> running) {
        this.account = account;
        this.outputs = outputs;
        this.environment = Map.copyOf(environment);
        this.clock = clock;
        this.running = running;
    }

    /** Returns the same with more variables. {@link #killAll} on either object ends the programs of both. */
    public Programs with(Map<String, String> more) {
        Map<String, String> all = new HashMap<>(environment);
        all.putAll(more);
        return new Programs(account, outputs, all, clock, running);
    }

    /** Returns the same with another way to become the user. */
    public Programs as(Account other) {
        return new Programs(other, outputs, environment, clock, running);
    }

    /**
     * Returns an object that runs programs in a scratch directory. They get the same few variables for every caller: a PATH,
     * a language, and the Java of this process. The latter is left out if the account cannot run it, for example because
     * it is in a home directory.
     */
    public static Programs in(ScratchDirectory scratch, Clock clock) {
        Path outputs = scratch.readable("outputs");
        Map<String, String> environment = new HashMap<>(Map.of("PATH", PATH, "LANG", "C"));
        Programs bare = new Programs(scratch.account(), outputs, environment, clock);
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        if (!bare.run(List.of("test", "-x", java), scratch.root(), PROBE_LIMIT).succeeded()) {
            return bare;
        }
        environment.put("TIDEMARK_JAVA", java);
        return new Programs(scratch.account(), outputs, environment, clock);
    }

    public Account account() {
        return account;
    }

    /** Runs a program to its end. Fails if it takes longer than {@code limit}, but not because of its exit code. */
    public Outcome run(List<String> command, Path workingDirectory, Duration limit) {
        Running started = start(command, workingDirectory);
        return started.outcome(limit);
    }

    /** Starts a program and returns at once. */
    public Running start(List<String> command, Path workingDirectory) {
        try {
            Path out = Files.createTempFile(outputs, "out-", ".txt");
            Path err = Files.createTempFile(outputs, "err-", ".txt");
            ProcessBuilder builder = new ProcessBuilder(account.command(command))
                    .directory(workingDirectory.toFile())
                    .redirectInput(
                            ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
                    .redirectOutput(out.toFile())
                    .redirectError(err.toFile());
            builder.environment().clear();
            builder.environment().putAll(environment);
            Instant begin = clock.instant();
            Process process = builder.start();
            running.add(process);
            return new Running(process, command, out, err, begin);
        } catch (IOException e) {
            throw new PostgresFailed("cannot run " + command.get(0), e);
        }
    }

    /** Kills all programs that {@link #start} began and that still run, with their child processes. */
    public void killAll() {
        running.forEach(Programs::kill);
    }

    private static void kill(Process process) {
        List<ProcessHandle> children = process.toHandle().descendants().toList();
        process.destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
    }

    /**
     * The result of a program.
     *
     * @param exit its exit code; 128 + n after signal n
     * @param output the end of its standard output, at most 1 MiB
     * @param errors the end of its standard error, at most 1 MiB
     */
    public record Outcome(List<String> command, int exit, String output, String errors, Duration took) {
        public boolean succeeded() {
            return exit == 0;
        }

        /** Returns standard output and then standard error, for messages. */
        public String said() {
            return (output.strip() + "\n" + errors.strip()).strip();
        }
    }

    /** A program that has been started. */
    public final class Running {
        private final Process process;
        private final List<String> command;
        private final Path out;
        private final Path err;
        private final Instant begin;
        private volatile @Nullable Outcome ended;

        private Running(Process process, List<String> command, Path out, Path err, Instant begin) {
            this.process = process;
            this.command = List.copyOf(command);
            this.out = out;
            this.err = err;
            this.begin = begin;
        }

        public Process process() {
            return process;
        }

        /** Waits for the end, but not longer than {@code limit}. Returns whether the program has ended. */
        public boolean endsWithin(Duration limit) {
            try {
                return process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                new ProcessTree(process.toHandle()).end();
                Thread.currentThread().interrupt();
                throw new PostgresFailed("interrupted while " + command.get(0) + " ran", e);
            }
        }

        /**
         * Waits for the end and returns the result. Kills a program that takes longer than {@code limit}, with its child
         * processes.
         */
        public Outcome outcome(Duration limit) {
            if (!endsWithin(limit)) {
                kill(process);
                throw new PostgresFailed(
                        command.get(0) + " did not end within " + limit.toSeconds() + " s\n" + read(out) + read(err));
            }
            running.remove(process);
            return result();
        }

        /** Returns the end of what the program has written to its standard error, also while it runs. */
        public String errors() {
            Outcome outcome = ended;
            return outcome == null ? read(err) : outcome.errors();
        }

        /** Kills the program and its child processes, as {@code kill -9} does. */
        public void killNow() {
            kill(process);
        }

        private Outcome result() {
            Outcome outcome = new Outcome(
                    command, process.exitValue(), read(out), read(err), Duration.between(begin, clock.instant()));
            ended = outcome;
            try {
                Files.delete(out);
                Files.delete(err);
            } catch (IOException e) {
                throw new PostgresFailed("cannot remove " + out, e);
            }
            return outcome;
        }
    }

    private static String read(Path file) {
        try {
            return WholeFile.endOf(file, KEPT_BYTES);
        } catch (IOException e) {
            throw new PostgresFailed("cannot read " + file, e);
        }
    }
}
