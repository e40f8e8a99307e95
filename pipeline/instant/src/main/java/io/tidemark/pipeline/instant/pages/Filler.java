package io.tidemark.pipeline.instant.pages;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.base.control.Await.sequential;
import static io.tidemark.sinks.SideBySide.sideBySide;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.instant.pages.FillerMeans.Urgency;
import io.tidemark.pipeline.repository.catalog.layout.ClaimName;
import io.tidemark.pipeline.repository.filling.FillingDirectory;
import io.tidemark.pipeline.repository.filling.FillingRecord;
import io.tidemark.pipeline.repository.filling.PageMap;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.request.RestoreSource;
import io.tidemark.pipeline.restore.settings.Gate;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Delivers the missing pages of a data directory: first those that the server waits for, and in the background all others. It keeps nothing that
 * the next filler would need, so it may be killed at any time. One use.
 */
public final class Filler {
    /** The background work goes in ranges of this size. Before each it asks which pages are still missing. */
    private static final int RANGE_BYTES = 32 << 20;

    private static final Duration TICK = Duration.ofMillis(100);
    /** The background work leaves the processors to a recovery, but not to a long one. */
    private static final Duration LONGEST_WAIT_FOR_REPLAY = Duration.ofSeconds(30);
    /** After this time without a repository the filler ends. The next one reads the configuration and the certificates again. */
    private static final Duration LONGEST_OUTAGE = Duration.ofMinutes(2);

    /** After this time, the filler takes the reads of the server although no repository has answered. */
    private static final Duration LONGEST_START = Duration.ofSeconds(5);

    private static final Duration AFTER_OUTAGE = Duration.ofSeconds(1);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

    private final FillingDirectory directory;
    private final FillerMeans means;
    private final PageMap map;
    private final PageChannel channel;
    private final PageSources sources;
    private final PageWaits waits;
    private final Troubles troubles;
    private final ServerReads reads;
    private final Sinks.Empty<Void> failure = Sinks.empty();

    /** @param repositories by their names. Each subscription opens one of them; the preferred one comes first */
    public Filler(FillingDirectory directory, Map<String, Mono<RestoreSource>> repositories, FillerMeans means)
            throws IOException {
        this.directory = directory;
        this.means = means;
        this.map = directory.map();
        this.channel = new PageChannel(directory.socket(), map.pageBytes());
        ClaimName claim = directory.record().claim();
        byte[] keys = directory.encryptedKeys();
        this.waits = new PageWaits(means.clock());
        this.sources = new PageSources(
                repositories,
                source -> new OpenedBackup(source, claim, map, keys, means),
                channel,
                waits,
                means.files());
        this.troubles = new Troubles(directory, map, means);
        this.reads = new ServerReads(map, sources, channel, troubles, why -> {
            var unused = failure.tryEmitError(why);
        });
    }

    /** What the background work waits for. */
    public enum Turn {
        /** It waits until the server is open. */
        LASTING,
        /** The next filler starts at that moment, and gets the processors. So this one works only beside a long recovery. */
        EARLY
    }

    /** Returns when all pages are here, and the real directory is in its place. Blocks. */
    public void run(Turn turn) throws IOException {
        try (sources;
                channel) {
            awaitDone(Mono.firstWithSignal(
                    sequential(this::awaitEnd).then(),
                    failure.asMono(),
                    sources.prepare()
                            .publishOn(means.files())
                            .doOnNext(opened -> troubles.none())
                            .then(Mono.never()),
                    // An earlier filler goes on until this one listens.
                    sources.prepare()
                            .then()
                            .timeout(LONGEST_START, Mono.empty(), means.files())
                            .then(sequential(this::listen))
                            .then(),
                    sequential(() -> fillAll(turn)).then(Mono.never())));
        } catch (UncheckedIOException gone) {
            // The file system ends by itself once it is unmounted.
            if (!directory.isFilled()) {
                throw requireNonNull(gone.getCause());
            }
        } finally {
            reads.cancel();
        }
    }

    private boolean listen() throws IOException {
        channel.listen(reads::request);
        return true;
    }

    private boolean awaitEnd() {
        while (!directory.isFilled()) {
            if (!directory.exists()) {
                throw new StoreFailed("'" + directory.dataDirectory() + "' was renamed or removed while it was filled");
            }
            directory.requireNotStray();
            troubles.stall(waits.stall());
            if (troubles.isAwayFor(LONGEST_OUTAGE)) {
                throw new StoreFailed("the filling has had no answer from a repository for "
                        + LONGEST_OUTAGE.toMinutes() + " minutes");
            }
            pause(TICK);
        }
        return true;
    }

    private boolean fillAll(Turn turn) throws IOException {
        while (directory.record().mode() != FillingRecord.Mode.ALL) {
            pause(AFTER_OUTAGE);
        }
        for (long ticks = LONGEST_WAIT_FOR_REPLAY.toMillis() / TICK.toMillis();
                ticks > 0 && (turn == Turn.EARLY || isClosed());
                ticks--) {
            pause(TICK);
        }
        int pages = RANGE_BYTES / map.pageBytes();
        Queue<PageRange> left = new ConcurrentLinkedQueue<>();
        for (int file = 0; file < map.files().size(); file++) {
            int end = map.files().get(file).pages();
            for (int first = 0; first < end; first += pages) {
                left.add(new PageRange(file, first, Math.min(first + pages, end)));
            }
        }
        // Damaged pages are tried again, because somebody may repair the repository.
        for (Duration pause = AFTER_OUTAGE;
                !left.isEmpty();
                pause = Collections.min(List.of(pause.plus(pause), LONGEST_PAUSE))) {
            Queue<PageRange> round = left;
            int workers = means.readingFor(Urgency.BACKGROUND).parallel();
            left = new ConcurrentLinkedQueue<>(awaitList(Flux.range(0, workers)
                    .transform(sideBySide(worker -> sequential(() -> work(worker, round)), workers))
                    .flatMapIterable(failed -> failed)));
            if (!left.isEmpty()) {
                pause(pause);
            }
        }
        return true;
    }

    /** Returns the ranges that it could not fill. While the server waits for pages, only the first worker begins a new range. */
    private List<PageRange> work(int worker, Queue<PageRange> round) throws IOException {
        List<PageRange> failed = new ArrayList<>();
        while (true) {
            while (worker > 0 && !reads.isIdle() && !round.isEmpty()) {
                pause(TICK);
            }
            PageRange range = round.poll();
            if (range == null) {
                return failed;
            }
            PageSources.Outcome outcome = sources.fill(range, Urgency.BACKGROUND);
            troubles.note(range, outcome);
            if (!(outcome instanceof PageSources.Filled)) {
                failed.add(range);
                pause(outcome instanceof PageSources.Damaged ? Duration.ZERO : AFTER_OUTAGE);
            }
        }
    }

    /** After the replay, clients still wait for a checkpoint, and for the restore to open the server. */
    private boolean isClosed() {
        Path data = directory.dataDirectory();
        return Files.exists(RestoredPaths.RECOVERY_SIGNAL.under(data)) || Gate.isClosed(data);
    }

    private void pause(Duration time) {
        awaitDone(Mono.delay(time, means.files()));
    }
}
