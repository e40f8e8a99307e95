package io.tidemark.pipeline.server.start;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.within;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.postgres.DatabaseState;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.postgres.StandbySettings;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Starts a server on a restored directory and follows it until its recovery has ended. It needs no login for a promotion: PostgreSQL
 * writes into the new timeline's history file where it has ended, and why.
 */
public final class RecoveryWatch {
    private static final Duration PAUSE = Duration.ofMillis(100);
    /** The progress is looked at once in so many pauses. */
    private static final int PAUSES_OF_A_LOOK = 5;

    /** After so many looks without progress, the settings are compared. */
    private static final int LOOKS_UNTIL_STUCK = 6;

    private static final Duration TO_STOP = Duration.ofMinutes(1);
    private static final Pattern HISTORY_LINE =
            Pattern.compile("(?m)^([0-9]{1,10})\t([0-9A-F]{1,8}/[0-9A-F]{1,8})\t(.*)$");

    /** Events and warnings of archive-get, and clients that came too early. */
    private static final Pattern HARMLESS =
            Pattern.compile("\\(TM-[A-Z]+-[0-9]+\\)|tidemark: warning|the database system is");

    private final Course course;
    private final Clock clock;
    private final Scheduler timer;

    /** May read the last WAL of the plan from the repository. */
    public RecoveryWatch(RestorePlan plan, Clock clock, Scheduler timer) {
        this(Course.of(plan), clock, timer);
    }

    RecoveryWatch(Course course, Clock clock, Scheduler timer) {
        this.course = course;
        this.clock = clock;
        this.timer = timer;
    }

    /** What else is looked at while the server recovers. */
    @FunctionalInterface
    public interface Look {
        /** Returns the end of the replayed WAL if the server has paused at its target. May throw to give up. */
        Optional<Lsn> at(ServerProcess server);
    }

    /**
     * Returns when the server has reached the plan's target and accepts connections.
     *
     * @param starting starts the server
     * @throws PostgresFailed if the server ends, or cannot go on
     * @throws IntegrityFailed if recovery has ended anywhere else. The server is stopped then, so that nobody works with these data
     */
    public Recovered follow(Supplier<ServerProcess> starting, Look look, Progress progress) {
        ExpectedEnd expected = course.end();
        Instant begun = clock.instant();
        ServerProcess server = starting.get();
        Lsn redo = course.redo();
        long all = course.walBytes();
        long shown = 0;
        long last = 0;
        long stillLooks = 0;
        progress.expect(all);
        for (long round = 0; ; round++) {
            if (!server.isRunning()) {
                throw failed(server, "PostgreSQL has ended before it reached the target");
            }
            Optional<Long> timeline = server.isReady() ? newTimeline() : Optional.empty();
            if (timeline.isPresent()) {
                return recovered(promotion(server, expected, timeline.get()), timeline.get(), begun);
            }
            if (round % PAUSES_OF_A_LOOK == 0) {
                Optional<Lsn> paused = look.at(server);
                if (paused.isPresent()) {
                    require(server, expected.faultOf(paused.get()));
                    return recovered(paused.get(), null, begun);
                }
                long done = Math.min(all, position(server).distanceFrom(redo));
                stillLooks = done == last ? stillLooks + 1 : 0;
                last = done;
                if (stillLooks % LOOKS_UNTIL_STUCK == LOOKS_UNTIL_STUCK - 1) {
                    requireNotStuck(server);
                }
                progress.advance(Math.max(0, done - shown));
                shown = Math.max(shown, done);
            }
            awaitDone(Mono.delay(PAUSE, timer));
        }
    }

    private Recovered recovered(Lsn end, @Nullable Long timeline, Instant begun) {
        return new Recovered(
                end,
                timeline,
                Math.max(0, end.distanceFrom(course.redo())),
                Duration.between(begun, clock.instant()).toMillis());
    }

    /** The backup's own control file says "in production" too, but PostgreSQL removes the signal file only when recovery ends. */
    private Optional<Long> newTimeline() {
        if (Files.exists(course.directory().resolve("recovery.signal"))) {
            return Optional.empty();
        }
        return control()
                .filter(control -> control.state() == DatabaseState.IN_PRODUCTION)
                .map(control -> control.latestTimeline().number());
    }

    private Optional<PgControl> control() {
        try {
            return Optional.of(PgControl.read(course.directory()));
        } catch (IOException | IntegrityFailed beingWritten) {
            return Optional.empty();
        }
    }

    private Lsn position(ServerProcess server) {
        return server.replaying()
                .map(segment -> segment.start(course.end().size()))
                .or(() -> control().map(PgControl::minRecoveryPoint))
                .orElse(Lsn.INVALID);
    }

    private Lsn promotion(ServerProcess server, ExpectedEnd expected, long timeline) {
        MatchResult last = timeline > course.end().path().timeline().number()
                ? lastLine(TimelineId.of(timeline)).orElse(null)
                : null;
        if (last == null) {
            throw stopped(
                    server,
                    "PostgreSQL runs on timeline " + timeline + ", and nothing shows that a recovery has led there");
        }
        Lsn end = Lsn.parse(last.group(2));
        require(server, expected.faultOf(TimelineId.of(Long.parseLong(last.group(1))), end, last.group(3)));
        return end;
    }

    private Optional<MatchResult> lastLine(TimelineId timeline) {
        try {
            String history = WholeFile.SMALL.text(course.directory().resolve("pg_wal/" + timeline + ".history"));
            return HISTORY_LINE.matcher(history).results().reduce((earlier, later) -> later);
        } catch (IOException none) {
            return Optional.empty();
        }
    }

    private void require(ServerProcess server, Optional<String> fault) {
        if (fault.isPresent()) {
            throw stopped(server, fault.get());
        }
    }

    private IntegrityFailed stopped(ServerProcess server, String fault) {
        List<String> said = server.log().lastLines();
        boolean ended = within(
                TO_STOP,
                () -> {
                    stop(server);
                    return true;
                },
                () -> false);
        return new IntegrityFailed(
                fault + (ended ? "; the server was stopped" : "; the server is being stopped"),
                said,
                "do not use this data. The log says what ended recovery: a record that cannot be read, or a setting or a"
                        + " program that has changed the target");
    }

    /** Returns when the server has ended. */
    void stop(ServerProcess server) {
        server.stop();
        while (server.isRunning()) {
            awaitDone(Mono.delay(PAUSE, timer));
        }
    }

    /** Returns when a server that was promoted before accepts connections. */
    void awaitReady(ServerProcess server) {
        while (!server.isReady()) {
            if (!server.isRunning()) {
                throw failed(server, "PostgreSQL has reached the target, but does not start again");
            }
            awaitDone(Mono.delay(PAUSE, timer));
        }
    }

    /** Shuts a promoted server down, which archives the first WAL of its timeline. */
    void shutDown(ServerProcess server) {
        stop(server);
        if (control()
                .filter(control -> control.state() == DatabaseState.SHUT_DOWN)
                .isEmpty()) {
            throw failed(server, "PostgreSQL has reached the target, but has not shut down cleanly");
        }
    }

    /** A hot standby waits for ever if a setting is lower than it was on the origin. Replay has written the origin's value into {@code pg_control} by then. */
    private void requireNotStuck(ServerProcess server) {
        StandbySettings needed;
        try {
            needed = PgControl.standbySettings(
                    ByteBuffer.wrap(WholeFile.SMALL.bytes(course.directory().resolve(PgControl.PATH))), PgControl.PATH);
        } catch (IOException | IntegrityFailed beingWritten) {
            return;
        }
        if (server.setting("hot_standby").filter("on"::equals).isEmpty()) {
            return;
        }
        List<String> low = needed.byName().entrySet().stream()
                .filter(one -> server.setting(one.getKey())
                        .filter(value -> value.matches("[0-9]{1,9}") && Integer.parseInt(value) < one.getValue())
                        .isPresent())
                .map(one -> one.getKey() + " needs " + one.getValue())
                .toList();
        // The promotion takes raised settings out of the configuration again.
        if (!low.isEmpty() && Files.exists(course.directory().resolve("recovery.signal"))) {
            PostgresFailed failure = failed(
                    server,
                    "recovery cannot go on, because a setting is lower than it was on the origin ("
                            + String.join(", ", low) + ")");
            server.stop();
            throw failure;
        }
    }

    private static PostgresFailed failed(ServerProcess server, String what) {
        List<String> said = server.log().lastLines();
        return new PostgresFailed(
                what + cause(said).map(": "::concat).orElse(""),
                "the lines above are the end of its log",
                null,
                said,
                null);
    }

    /** Returns the first line that says what went wrong. A message of archive-get says more than the one that PostgreSQL makes of it. */
    private static Optional<String> cause(List<String> log) {
        return Stream.of("tidemark: ", "PANIC: ", "FATAL: ")
                .flatMap(mark -> log.stream()
                        .filter(line ->
                                line.contains(mark) && !HARMLESS.matcher(line).find())
                        .map(line -> line.substring(line.indexOf(mark) + mark.length())
                                .strip()))
                .findFirst();
    }
}
