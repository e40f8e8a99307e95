package io.tidemark.pipeline.daemon;

import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Reports the daemon's state to systemd, if systemd has started it and expects that. It runs systemd's own program for this,
 * because Java has no datagrams on Unix sockets. Every method blocks for a short time.
 */
public final class Systemd {
    /** With these variables a process reports to systemd in the name of its unit. Children must not inherit them. */
    public static final List<String> VARIABLES = List.of("NOTIFY_SOCKET", "WATCHDOG_USEC", "WATCHDOG_PID");

    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private final Map<String, String> environment;
    private final String program;
    private final EventLog events;

    Systemd(Map<String, String> environment, String program, EventLog events) {
        this.environment = environment;
        this.program = program;
        this.events = events;
    }

    boolean isListening() {
        return listens(environment);
    }

    /** Returns whether a process with these variables is a service that reports to systemd. */
    public static boolean listens(Map<String, String> environment) {
        return !environment.getOrDefault("NOTIFY_SOCKET", "").isEmpty();
    }

    void ready() {
        tell("--ready", "--status=answers PostgreSQL's commands");
    }

    void reading() {
        tell("RELOADING=1", "STATUS=reads its configuration again");
    }

    void ending() {
        tell("STOPPING=1", "STATUS=ends");
    }

    /** Says that the daemon works. Call this only after that was tested. */
    void alive() {
        tell("WATCHDOG=1");
    }

    /**
     * Returns how often systemd must hear that the daemon works: half the time after which it would end the daemon. Zero if it
     * need not hear that.
     */
    Duration aliveEvery() {
        String microseconds = environment.getOrDefault("WATCHDOG_USEC", "");
        if (!isListening() || microseconds.isEmpty() || !microseconds.chars().allMatch(c -> c >= '0' && c <= '9')) {
            return Duration.ZERO;
        }
        // The number is too large for a long, so this is no real deadline.
        return microseconds.length() > 18 ? Duration.ZERO : Duration.ofNanos(Long.parseLong(microseconds) * 500);
    }

    private void tell(String... what) {
        if (!isListening()) {
            return;
        }
        List<String> command = new ArrayList<>(List.of(program));
        command.addAll(List.of(what));
        try {
            ProcessBuilder builder = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD);
            builder.environment().putAll(environment);
            Process process = builder.start();
            process.getOutputStream().close();
            if (!process.waitFor(PATIENCE.toMillis(), TimeUnit.MILLISECONDS)) {
                process.destroyForcibly();
                report("it did not end within " + PATIENCE.toSeconds() + " s");
            } else if (process.exitValue() != 0) {
                report("it ended with " + process.exitValue());
            }
        } catch (IOException e) {
            report(String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void report(String why) {
        events.report(Event.of(DaemonEvent.SERVICE_MANAGER_NOT_TOLD)
                .with("program", program)
                .with("error", why));
    }
}
