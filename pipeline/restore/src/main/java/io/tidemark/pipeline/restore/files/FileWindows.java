package io.tidemark.pipeline.restore.files;

import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.catalog.manifest.Extent;
import io.tidemark.pipeline.repository.catalog.pack.ReadingTurns;
import java.nio.ByteBuffer;
import java.util.function.BiFunction;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Writes files whose pages come from several backups by turns. Written one by one, such short pieces would go through the page cache, which takes
 * far more processor time. So each window of a file is put together in memory first. Thread-safe.
 */
final class FileWindows {
    private static final int MOST_CHUNKS = 32;

    private final int windowBytes;
    private final int atOnce;
    private final ReadingTurns turns;
    private final ChunkMemory memory = ChunkMemory.outsideHeap();
    private final Scheduler files;

    /** Each window needs a request for each backup, so they are few and large. Together they take a little more memory than the ranges. */
    FileWindows(RangeReading reading, Scheduler files) {
        long ranges = reading.rangeBytes() * reading.parallel();
        long chunks = Math.max(1, Math.min(MOST_CHUNKS, ranges / 2 / ChunkReference.MAX_CHUNK_BYTES));
        this.windowBytes = Math.toIntExact(chunks * ChunkReference.MAX_CHUNK_BYTES);
        this.atOnce = Math.toIntExact(Math.min(reading.parallel(), ranges / windowBytes + 1));
        this.turns = new ReadingTurns(atOnce);
        this.files = files;
    }

    /** Whether the parts are the whole file, and more than a quarter of it is in short pieces. */
    static boolean suits(FileParts parts, long fileBytes) {
        long all = 0;
        long inShort = 0;
        for (FileParts.Part part : parts.list()) {
            for (Extent extent : part.extents()) {
                all += extent.length();
                inShort += extent.length() < DirectWriter.LEAST_BYTES ? extent.length() : 0;
            }
        }
        return parts.pages().size() > 0
                && all == fileBytes
                && inShort > Math.max(fileBytes / 4, ChunkReference.MAX_CHUNK_BYTES);
    }

    /**
     * @param parts which {@link #suits} has accepted
     * @param reading passes all bytes of some parts to a sink
     */
    Mono<Void> write(
            FileParts parts, long fileBytes, BiFunction<FileParts, PageSink, Mono<Void>> reading, PageSink into) {
        return Flux.range(0, Math.toIntExact((fileBytes + windowBytes - 1) / windowBytes))
                .transform(sideBySide(
                        number -> turns.during(() -> {
                            long from = (long) number * windowBytes;
                            int length = (int) Math.min(windowBytes, fileBytes - from);
                            return write(parts.within(from, from + length), from, length, reading, into);
                        }),
                        atOnce,
                        1))
                .then();
    }

    /** After a failure or a cancel, a thread may still write to the buffer. So only a success gives it back. */
    private Mono<Void> write(
            FileParts parts,
            long from,
            int length,
            BiFunction<FileParts, PageSink, Mono<Void>> reading,
            PageSink into) {
        ByteBuffer window = memory.take(windowBytes);
        PageSink collecting = (bytes, at) ->
                window.slice(Math.toIntExact(at - from), bytes.remaining()).put(bytes);
        return reading.apply(parts, collecting)
                .then(Mono.<Void>fromCallable(() -> {
                            into.write(window.slice(0, length), from);
                            memory.giveBack(window);
                            return null;
                        })
                        .subscribeOn(files));
    }
}
