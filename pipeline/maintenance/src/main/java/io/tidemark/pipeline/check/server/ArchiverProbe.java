package io.tidemark.pipeline.check.server;

import static io.tidemark.pipeline.control.Await.await;

import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.check.probe.ServerState;
import io.tidemark.pipeline.failure.FailureKind;
import io.tidemark.pipeline.postgres.ArchiverState;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import reactor.core.publisher.Mono;

/**
 * Checks whether the server's archiver keeps up: how much WAL waits, for how long, and when the disk of {@code pg_wal} would be
 * full.
 *
 * @param waiting the files that wait for the archiver; fails or is empty if neither the server nor this host can tell
 * @param freeBytes on the file system of pg_wal; empty if it is not on this host
 */
public record ArchiverProbe(Mono<ServerState> server, Mono<WaitingWal> waiting, Mono<Long> freeBytes, Clock clock)
        implements Probe {
    public static final String NAME = "archiver";

    /** For this long, an archived file proves that archiving works. */
    public static final Duration LATELY = Duration.ofHours(1);

    /** On a busy server, a few files wait for a moment. */
    private static final long MANY_FILES = 8;

    private static final Duration LONG = Duration.ofMinutes(2);

    /** The alerts in deploy/monitoring/alerts.yaml use the same limits. */
    private static final Duration TOO_LONG = Duration.ofMinutes(10);

    private static final Duration DISK_LASTS = Duration.ofHours(4);
    private static final Duration WAITS_WHILE_DISK_FILLS = Duration.ofMinutes(5);

    @Override
    public void examine(ProbeReport report) {
        var known = await(Mono.zip(
                server.onErrorComplete().singleOptional(),
                waiting.onErrorComplete().singleOptional(),
                freeBytes.onErrorComplete().singleOptional()));
        report.add(judged(known.getT1().map(ServerState::archiver), known.getT2(), known.getT3(), clock.instant()));
    }

    /** @param ours this host's time, used if the server did not answer */
    static Finding judged(
            Optional<ArchiverState> archiver, Optional<WaitingWal> waiting, Optional<Long> freeBytes, Instant ours) {
        if (archiver.isEmpty() && waiting.isEmpty()) {
            return Finding.skipped(NAME, "no connection to the server");
        }
        Instant now = archiver.map(ArchiverState::now).orElse(ours);
        WaitingWal queue = waiting.orElse(WaitingWal.NONE);
        Optional<Duration> lasts = freeBytes.flatMap(free -> queue.lasts(free, now));
        Finding finding = judged(archiver, waiting, freeBytes, lasts, now);
        if (waiting.isEmpty()) {
            return finding;
        }
        Map<String, Long> figures = new HashMap<>();
        figures.put("waitingFiles", queue.files());
        figures.put("waitingBytes", queue.bytes());
        figures.put("oldestWaitingSeconds", queue.age(now).toSeconds());
        lasts.ifPresent(time -> figures.put("diskLastsSeconds", time.toSeconds()));
        return finding.with(figures);
    }

    private static Finding judged(
            Optional<ArchiverState> archiver,
            Optional<WaitingWal> waiting,
            Optional<Long> freeBytes,
            Optional<Duration> lasts,
            Instant now) {
        WaitingWal queue = waiting.orElse(WaitingWal.NONE);
        String queued = waiting.map(wal -> wal.words(now)).orElse("the number of waiting files is not known")
                + lasts.map(time -> "; the disk of pg_wal has " + WaitingWal.size(freeBytes.orElse(0L))
                                + " free, enough for " + WaitingWal.time(time) + " at this pace")
                        .orElse("");
        String text = queued + archiver.map(state -> "; " + state.words()).orElse("");
        if (archiver.filter(ArchiverState::isFailing).isPresent()) {
            return Finding.failed(
                    NAME,
                    FailureKind.POSTGRES,
                    archiver.get().words() + "; " + queued,
                    "the server's log has the output of archive_command; WAL stays in pg_wal until it works again");
        }
        Duration age = queue.age(now);
        boolean fillsUp = lasts.filter(time -> time.compareTo(DISK_LASTS) < 0).isPresent()
                && age.compareTo(WAITS_WHILE_DISK_FILLS) > 0;
        if (fillsUp || age.compareTo(TOO_LONG) > 0) {
            return Finding.failed(
                    NAME,
                    FailureKind.POSTGRES,
                    text,
                    "archiving is not keeping up: `tidemark daemon status` shows how fast each repository takes files. If the disk fills"
                            + " up, enlarge it or move other files away; never delete anything in pg_wal by hand");
        }
        return queue.files() > MANY_FILES || age.compareTo(LONG) > 0
                ? Finding.warning(
                        NAME,
                        text,
                        "check again in a few minutes: if fewer files are waiting then, the archiver is catching up; if not, `tidemark daemon"
                                + " status` shows what is holding it up")
                : Finding.ok(NAME, text);
    }
}
