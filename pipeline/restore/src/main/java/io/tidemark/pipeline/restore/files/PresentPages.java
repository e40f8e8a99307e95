package io.tidemark.pipeline.restore.files;

import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.crypto.keyset.PageDigests;
import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.catalog.manifest.Extent;
import io.tidemark.pipeline.repository.catalog.manifest.PageList;
import io.tidemark.pipeline.restore.tde.FileChange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Finds the pages of an existing file that are already as in the backup. Compares their digests. These pages are not written
 * again.
 */
final class PresentPages {
    private static final int WINDOWS_AT_ONCE = 2;

    private final int blockSize;
    private final Supplier<PageDigests> digests;
    private final ChunkMemory memory;
    private final Scheduler cpu;
    private final Scheduler files;

    /** @param digests makes a digest that one thread can use */
    PresentPages(int blockSize, Supplier<PageDigests> digests, ChunkMemory memory, Scheduler cpu, Scheduler files) {
        this.blockSize = blockSize;
        this.digests = digests;
        this.memory = memory;
        this.cpu = cpu;
        this.files = files;
    }

    /**
     * Emits the numbers of the pages that need not be written.
     *
     * @param file lent; nothing else writes to it meanwhile
     * @param pages the digests of the pages in the backup
     * @param comparison null if the file is as the backup has stored it. Otherwise pages that only need another key get it here
     */
    Mono<BitSet> of(SafeDirectory.OpenFile file, PageList pages, FileChange.@Nullable PageComparison comparison) {
        long there = Math.min((long) pages.size() * blockSize, file.found() / blockSize * blockSize);
        int window = ChunkReference.MAX_CHUNK_BYTES / blockSize * blockSize;
        return Flux.range(0, Math.toIntExact((there + window - 1) / window))
                .transform(sideBySide(
                        number -> Mono.fromCallable(() -> {
                                    long at = (long) number * window;
                                    ByteBuffer bytes = memory.take((int) Math.min(window, there - at));
                                    return file.read(bytes, at);
                                })
                                .subscribeOn(files)
                                .publishOn(cpu)
                                .flatMap(bytes -> {
                                    int first = (int) ((long) number * window / blockSize);
                                    return comparison == null
                                            ? Mono.just(equal(bytes, first, pages))
                                            : equalInPlain(file, bytes, first, pages, comparison);
                                }),
                        WINDOWS_AT_ONCE))
                .collect(BitSet::new, BitSet::or);
    }

    private BitSet equal(ByteBuffer bytes, int first, PageList pages) {
        PageDigests made = digests.get();
        BitSet equal = new BitSet();
        for (int i = 0; (i + 1) * blockSize <= bytes.limit(); i++) {
            if (made.entry(pages.kind(), bytes.slice(i * blockSize, blockSize)) == pages.get(first + i)) {
                equal.set(first + i);
            }
        }
        memory.giveBack(bytes);
        return equal;
    }

    private Mono<BitSet> equalInPlain(
            SafeDirectory.OpenFile file,
            ByteBuffer bytes,
            int first,
            PageList pages,
            FileChange.PageComparison comparison) {
        PageDigests made = digests.get();
        BitSet equal = new BitSet();
        BitSet changed = new BitSet();
        byte[] page = new byte[blockSize];
        for (int i = 0; (i + 1) * blockSize <= bytes.limit(); i++) {
            long wanted = pages.get(first + i);
            bytes.get(i * blockSize, page);
            FileChange.Found found =
                    comparison.compare(page, (long) first + i, plain -> made.entry(pages.kind(), plain) == wanted);
            equal.set(first + i, found != FileChange.Found.WRONG);
            if (found == FileChange.Found.ENCRYPTED_AGAIN) {
                bytes.put(i * blockSize, page);
                changed.set(i);
            }
        }
        return Mono.fromCallable(() -> {
                    for (int from = changed.nextSetBit(0); from >= 0; ) {
                        int to = changed.nextClearBit(from);
                        file.write(
                                bytes.slice(from * blockSize, (to - from) * blockSize),
                                ((long) first + from) * blockSize);
                        from = changed.nextSetBit(to);
                    }
                    memory.giveBack(bytes);
                    return equal;
                })
                .subscribeOn(files);
    }

    /** Returns the parts of an extent whose pages must be written. */
    static List<Extent> missing(Extent extent, BitSet present, int blockSize) {
        if (present.isEmpty() || extent.offset() % blockSize != 0) {
            return List.of(extent);
        }
        List<Extent> missing = new ArrayList<>();
        long end = extent.offset() + extent.length();
        long at = extent.offset();
        while (at < end) {
            int page = Math.toIntExact(at / blockSize);
            if (present.get(page) && at + blockSize <= end) {
                at += blockSize;
                continue;
            }
            int next = present.nextSetBit(page + 1);
            long to = next < 0 ? end : Math.min(end, (long) next * blockSize);
            missing.add(new Extent(at, to - at, extent.chunk(), extent.offsetInChunk() + at - extent.offset()));
            at = to;
        }
        return missing;
    }
}
