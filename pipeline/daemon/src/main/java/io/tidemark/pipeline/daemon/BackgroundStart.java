package io.tidemark.pipeline.daemon;

import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.pipeline.base.config.DaemonRules;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.daemon.protocol.CallerOutput;
import io.tidemark.pipeline.daemon.protocol.DaemonClient;
import io.tidemark.pipeline.daemon.protocol.SocketPlace;
import io.tidemark.pipeline.postgres.PostmasterPid;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Starts a daemon in the background, for a command that found none. The command can do its work without it, so a failure here never
 * makes the command fail.
 */
public final class BackgroundStart {
    private static final Duration BETWEEN_STARTS = Duration.ofMinutes(1);
    private static final Duration LONGEST_START = Duration.ofSeconds(10);
    private static final Duration PATIENCE = Duration.ofSeconds(2);
    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(25);
    private static final int MOST_LOOKS = 120;

    private final Program program;
    private final List<SocketPlace> places;

    private final Clock clock;
    private final EventLog events;

    /**
     * The program to start.
     *
     * @param client starts a program that outlives its caller
     * @param launcher of this installation
     * @param options that make the daemon read the same configuration, although it runs in another directory
     */
    public record Program(Path client, Path launcher, List<String> options) {
        public Program {
            options = List.copyOf(options);
        }
    }

    /** @param places where a daemon may already be running; a new one listens in the first place */
    public BackgroundStart(Program program, List<SocketPlace> places, Clock clock, EventLog events) {
        this.program = program;
        this.places = List.copyOf(places);

        this.clock = clock;
        this.events = events;
    }

    /**
     * Starts a daemon, unless there is a reason not to. Blocks for two seconds at most.
     *
     * @param rules whether a daemon is wanted
     * @param dataDirectory of the server that runs the command, which is the command's working directory; null if a restore is about to start one
     */
    public void start(DaemonRules rules, @Nullable Path dataDirectory) {
        if (rules.start() == DaemonRules.Start.NEVER) {
            return;
        }
        try {
            String whyNot = whyNot(dataDirectory);
            if (whyNot == null) {
                announce(places.get(0), clock);
                run();
            } else {
                events.report(Event.of(DaemonEvent.NOT_STARTED).with("why", whyNot));
            }
        } catch (IOException | TidemarkException e) {
            reportFailure(events, e);
        }
    }

    /** Tells other commands that this process is about to be the daemon, so that they start none. Returns false if one is running. Blocks. */
    public static boolean announceOwn(List<SocketPlace> places, Clock clock) throws IOException {
        if (places.stream().anyMatch(place -> DaemonLock.holder(place) != null)) {
            return false;
        }
        announce(places.get(0), clock);
        return true;
    }

    /** Returns whether a daemon was started a moment ago, so that it will answer the next call or one soon after. Blocks. */
    public boolean isOnItsWay() {
        try {
            return wasTriedWithin(LONGEST_START);
        } catch (IOException unknown) {
            return false;
        }
    }

    /** Waits a few seconds at most for a daemon that is on its way, and returns whether it answers. */
    public boolean awaitAnswer(Scheduler timer) {
        for (int look = 0; look < MOST_LOOKS && isOnItsWay(); look++) {
            try {
                if (DaemonClient.ask(places.get(0), List.of(Reception.DAEMON, Reception.PING), CallerOutput.nobody())
                        .isPresent()) {
                    return true;
                }
            } catch (TidemarkException doesNotAnswer) {
                return false;
            }
            awaitDone(Mono.delay(BETWEEN_LOOKS, timer));
        }
        return false;
    }

    private @Nullable String whyNot(@Nullable Path dataDirectory) throws IOException {
        if (!Files.isExecutable(program.client())) {
            return "there is no " + program.client();
        }
        Optional<PostmasterPid> server = Optional.ofNullable(dataDirectory).flatMap(PostmasterPid::ifReadable);
        if (dataDirectory != null && server.isEmpty()) {
            return "no server runs in " + dataDirectory;
        }
        if (server.filter(PostmasterPid::isStopping).isPresent()) {
            return "the server is stopping";
        }
        for (SocketPlace place : places) {
            if (DaemonLock.holder(place) != null) {
                return "one is already running";
            }
        }
        return wasTriedWithin(BETWEEN_STARTS) ? "one was started within the last minute" : null;
    }

    private boolean wasTriedWithin(Duration time) throws IOException {
        try {
            FileTime last = Files.getLastModifiedTime(places.get(0).lastStart());
            return Duration.between(last.toInstant(), clock.instant()).abs().compareTo(time) < 0;
        } catch (NoSuchFileException never) {
            return false;
        }
    }

    private static void announce(SocketPlace place, Clock clock) throws IOException {
        place.make();
        Path file = place.lastStart();
        if (!Files.exists(file)) {
            Files.write(file, new byte[0]);
        }
        Files.setLastModifiedTime(file, FileTime.from(clock.instant()));
    }

    private void run() throws IOException {
        List<String> command = new ArrayList<>(List.of(
                program.client().toString(), "--start", program.launcher().toString()));
        command.addAll(program.options());
        command.addAll(List.of("daemon", Reception.IF_BACKGROUND));
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD);
        // These variables belong to PostgreSQL's service. With them, the daemon would report to systemd in the name
        // of PostgreSQL.
        Map<String, String> environment = builder.environment();
        environment.keySet().removeAll(Systemd.VARIABLES);
        Process process = builder.start();
        process.getOutputStream().close();
        try {
            if (!process.waitFor(PATIENCE.toMillis(), TimeUnit.MILLISECONDS)) {
                process.destroyForcibly();
                throw new IOException(program.client() + " did not end within " + PATIENCE.toSeconds() + " s");
            }
            if (process.exitValue() != 0) {
                throw new IOException(program.client() + " ended with " + process.exitValue());
            }
            events.report(Event.of(DaemonEvent.STARTED));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    public static void reportFailure(EventLog events, Throwable why) {
        events.report(Event.of(DaemonEvent.NOT_STARTED).with("why", SystemWords.of(why)));
    }
}
