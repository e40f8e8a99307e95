package io.tidemark.pipeline.archive.batch;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.archive.Origin;
import io.tidemark.pipeline.archive.WalArchiver;
import io.tidemark.pipeline.archive.WalFetcher;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.archive.standby.UnfinishedMarks;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.postgres.RunningServer;
import io.tidemark.pipeline.postgres.pgwal.ReadyFiles;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * The files that one call archives or fetches after its own, one after the other. A batch ends at the first file that fails or is
 * missing. PostgreSQL asks for that file itself, and gets the answer then. The methods block.
 */
public final class Batch {
    private static final int MOST_FILES = 64;

    /** How much room fetched segments may take in {@code pg_wal}. */
    private static final long MOST_BYTES = 256L << 20;

    /** They also take at most one part in four of the free space. */
    private static final int FREE_SHARE = 4;

    /** PostgreSQL makes this file durable itself, so a fetched segment can be renamed to it. */
    private static final Path RECOVERED = Path.of("pg_wal", "RECOVERYXLOG");

    private final Origin origin;
    private final Call call;
    private final Receipts receipts;
    private final Scheduler files;

    /**
     * The call that runs the batch.
     *
     * @param launcher number of the launcher's process
     * @param command the launcher's digest of the call's words and environment, without the WAL file's name
     * @param configuration its configuration file
     * @param isConfigurationAsRead whether that file still has the content that this call works with
     * @param endMillis when the batch must have ended, by the clock of the scheduler for files
     */
    public record Call(
            long launcher, String command, Path configuration, BooleanSupplier isConfigurationAsRead, long endMillis) {}

    private Batch(Origin origin, Call call, Scheduler files) {
        this.origin = origin;
        this.call = call;
        this.receipts = new Receipts(origin.directory(), call.command());
        this.files = files;
    }

    /** What a command does with a batch. */
    public interface Work {
        void in(Batch batch) throws IOException;
    }

    /** Runs a batch. Its failure is only reported, because the call's own file is done. */
    public static void run(Origin origin, Call call, Scheduler files, EventLog events, Work work) {
        try {
            work.in(new Batch(origin, call, files));
        } catch (IOException | RuntimeException why) {
            events.report(Event.of(BatchEvent.ENDED).because(why));
        }
    }

    /** Archives the files that PostgreSQL will ask for after this one, which is stored. */
    public void pushAfter(Path stored, WalArchiver archiver) throws IOException {
        String own = String.valueOf(stored.getFileName());
        if (!Files.isSameFile(
                origin.directory().resolve(stored), origin.directory().resolve("pg_wal/" + own))) {
            return;
        }
        // Receipts for earlier files would never be used, and each call would store those files again.
        List<String> ready = new ReadyFiles(origin.directory())
                .names().stream()
                        .filter(name -> ReadyFiles.ORDER.compare(name, own) > 0)
                        .limit(MOST_FILES)
                        .toList();
        takeAll(ready, List.of(), name -> {
            Path file = Path.of("pg_wal", name);
            String asRead = receipts.line(file);
            awaitDone(inTime(archiver.push(file)));
            receipts.write(name, asRead);
            return true;
        });
    }

    /**
     * Fetches the segments that PostgreSQL will ask for after this one, which is delivered. They are written as the server will
     * read them: encrypted, if it encrypts its WAL. A server with pg_tde gets no other segments this way.
     */
    public void fetchAfter(FetchRequest delivered, WalFetcher fetcher) throws IOException {
        if (!(delivered.file() instanceof WalFileName.Segment segment)
                || !delivered.destination().equals(RECOVERED)) {
            return;
        }
        // Nothing follows an unfinished segment. While a batch waits for a store, that segment gets out of date.
        if (new UnfinishedMarks(origin.directory()).has(segment.name())) {
            return;
        }
        long free = Files.getFileStore(origin.directory().resolve("pg_wal")).getUsableSpace();
        long count =
                Math.min(MOST_BYTES, free / FREE_SHARE) / origin.segmentSize().bytes();
        List<String> following = await(fetcher.following(segment.name(), (int) Math.min(MOST_FILES, count))).stream()
                .map(names -> names.get(0).toString())
                .toList();
        takeAll(following, delivered.rules().files(), name -> {
            FetchRequest request = delivered.forSegment(WalSegmentName.parse(name), receipts.placeOf(name));
            boolean found = await(inTime(fetcher.aheadIntoFile(request)));
            if (found) {
                // A standby takes a segment that is younger than its last call for a streamed one.
                Files.setLastModifiedTime(
                        origin.directory().resolve(request.destination()),
                        Files.getLastModifiedTime(origin.directory().resolve(RECOVERED)));
                receipts.write(name, receipts.line(request.destination()));
            }
            return found;
        });
    }

    private interface Step {
        /** Does the work for one file. Returns whether the batch may go on. */
        boolean take(String name) throws IOException;
    }

    private void takeAll(List<String> names, List<Path> dependedOn, Step step) throws IOException {
        if (names.isEmpty() || !isCalledByServer() || !receipts.begin()) {
            return;
        }
        try {
            receipts.dependOn(List.of(Path.of("postmaster.pid"), call.configuration()));
            receipts.dependOn(dependedOn);
            if (!call.isConfigurationAsRead().getAsBoolean()) {
                return;
            }
            // No file is begun in the second half of the time, so that hardly any has to be cancelled.
            long half = left().toNanos() / 2;
            for (String name : names) {
                if (left().toNanos() <= half || !step.take(name)) {
                    return;
                }
            }
        } finally {
            receipts.end();
        }
    }

    /** The launcher looks for receipts in its working directory. A call that a person makes does only what it was asked for. */
    private boolean isCalledByServer() throws IOException {
        return Files.isSameFile(origin.directory(), Path.of(""))
                && RunningServer.run(origin.directory())
                        .filter(run -> run.hasStarted(call.launcher()))
                        .isPresent();
    }

    private <T> Mono<T> inTime(Mono<T> work) {
        return work.timeout(left(), files);
    }

    private Duration left() {
        return Duration.ofMillis(Math.max(0, call.endMillis() - files.now(TimeUnit.MILLISECONDS)));
    }
}
