package io.tidemark.pipeline.restore.files;

import static io.tidemark.sinks.InTurn.inTurn;
import static io.tidemark.sinks.SideBySide.sideBySide;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElseGet;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.tidemark.crypto.keyset.PageDigests;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.catalog.manifest.Extent;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.LayoutChunk;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.manifest.PageList;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.restore.files.FileParts.Part;
import io.tidemark.pipeline.restore.request.RestoreFailure;
import io.tidemark.pipeline.restore.request.SourceLost;
import io.tidemark.pipeline.restore.tde.FileChange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Writes one file of a backup. Its layout names the chunks that it consists of; each chunk is read once, and several at the
 * same time. The file is durable only after {@link SafeDirectory#sync}.
 *
 * <p>If the file already exists and {@code --delta} was given, only pages that differ are written.
 */
public final class FileRestorer {
    private static final int ZEROS_AT_ONCE = 1 << 18;
    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(1 << 16).asReadOnlyBuffer();

    private final ChunkReader chunks;
    private final ChunkMemory memory = ChunkMemory.outsideHeap();
    private final ChunkMemory arrays = ChunkMemory.arrays();
    private final PresentPages present;
    private final FileWindows windows;
    private final RangeReading reading;
    private final int blockSize;
    private final Supplier<PageDigests> pageDigests;
    private final Queue<PageDigests> idleDigests = new ConcurrentLinkedQueue<>();
    private final Scheduler cpu;
    private final Scheduler files;
    private final Progress progress;
    private final long storedBytesOfStep;
    private final AtomicLong stored = new AtomicLong();

    /** @param storedBytesOfStep after how many stored bytes the progress counts one more step */
    public FileRestorer(
            ChunkReader chunks,
            RangeReading reading,
            int blockSize,
            Supplier<PageDigests> pageDigests,
            Scheduler cpu,
            Scheduler files,
            Progress progress,
            long storedBytesOfStep) {
        this.chunks = chunks;
        this.reading = reading;
        this.blockSize = blockSize;
        this.present = new PresentPages(blockSize, pageDigests, memory, cpu, files);
        this.windows = new FileWindows(reading, files);
        this.pageDigests = pageDigests;
        this.cpu = cpu;
        this.files = files;
        this.progress = progress;
        this.storedBytesOfStep = storedBytesOfStep;
    }

    /**
     * Restores a file.
     *
     * @param into the directory that the path begins at
     * @param changes changes the content on the way to the disk, if pg_tde encrypts the cluster or WAL must be rewritten
     */
    public Mono<Void> restore(StoredFile file, SafeDirectory into, FilePath path, FileChange.Choice changes) {
        return parts(file)
                .flatMap(parts -> Mono.usingWhen(
                        changes.changeOf(file, parts.zeros(), () -> beginning(parts)),
                        change -> Mono.usingWhen(
                                        Mono.fromCallable(() -> into.reuse(path, file.size())),
                                        open -> missing(parts, change, open)
                                                .flatMap(missing -> FileWindows.suits(missing, file.size())
                                                        ? windows.write(
                                                                missing,
                                                                file.size(),
                                                                (some, sink) -> write(file, some, change, sink),
                                                                open)
                                                        : write(file, missing, change, open))
                                                .then(onFiles(() -> open.settle(file.mode(), file.modified()))),
                                        open -> onFiles(open::close),
                                        (open, error) -> onFiles(open::close),
                                        open -> onFiles(open::close))
                                .subscribeOn(files),
                        change -> Mono.fromRunnable(change::close)))
                .onErrorMap(Unreadable::isFromRepository, SourceLost::new)
                .onErrorMap(
                        UncheckedIOException.class,
                        e -> RestoreFailure.writing(file.path().toString(), e))
                .onErrorMap(
                        IOException.class,
                        e -> RestoreFailure.writing(file.path().toString(), e));
    }

    /**
     * Passes some parts of a relation's file to a sink, through the same stages as {@link #restore}. Fails with the errors of the repository, and
     * with {@link UncheckedIOException} for those of the sink.
     */
    public Mono<Void> deliver(StoredFile file, FileParts parts, FileChange.Choice changes, PageSink into) {
        return Mono.usingWhen(
                changes.changeOf(file, parts.zeros(), Flux::empty),
                change -> write(file, parts, change, into),
                change -> Mono.fromRunnable(change::close));
    }

    /**
     * Restores small relation files as a whole, whatever is on the disk. Each step is done for all of them at once, because a change
     * of the thread costs more than the work on such a file.
     */
    public Mono<Void> restoreAll(List<PlacedFile> batch, FileChange.Choice changes) {
        List<ChunkReference> layouts = batch.stream()
                .map(one -> one.file().layout())
                .filter(Objects::nonNull)
                .toList();
        return chunks.readAll(layouts, (layout, line) -> line)
                .map(lines -> assemblies(batch, lines.iterator()))
                .flatMap(all -> filled(all)
                        .thenMany(Flux.fromIterable(all))
                        .transform(inTurn(one -> changed(one, changes)))
                        .collectList()
                        .publishOn(files)
                        .doOnNext(contents -> {
                            PlacedFile.writeAll(batch, contents);
                            for (Assembly one : all) {
                                done(one.file.size());
                                one.parts.list().forEach(this::used);
                            }
                        }))
                .then()
                .onErrorMap(Unreadable::isFromRepository, SourceLost::new);
    }

    /** A small file while it is put together in memory. */
    private static final class Assembly {
        private final StoredFile file;
        private final FileParts parts;
        private final byte[] content;

        Assembly(StoredFile file, FileParts parts) {
            this.file = file;
            this.parts = parts;
            this.content = new byte[Math.toIntExact(file.size())];
        }
    }

    private List<Assembly> assemblies(List<PlacedFile> batch, Iterator<byte[]> layouts) {
        List<Assembly> all = new ArrayList<>(batch.size());
        for (PlacedFile one : batch) {
            all.add(new Assembly(
                    one.file(),
                    one.file().layout() == null
                            ? FileParts.NONE
                            : FileParts.of(one.file(), layouts.next(), blockSize)));
        }
        return all;
    }

    /** Copies each stored chunk to its places. The other places stay zeros. */
    private Mono<Void> filled(List<Assembly> all) {
        Map<ChunkReference, List<Map.Entry<Assembly, Part>>> users = new HashMap<>();
        for (Assembly one : all) {
            for (Part part : one.parts.list()) {
                if (part.chunk() instanceof LayoutChunk.Stored stored) {
                    users.computeIfAbsent(stored.reference(), any -> new ArrayList<>(1))
                            .add(Map.entry(one, part));
                }
            }
        }
        return chunks.readAll(List.copyOf(users.keySet()), (chunk, bytes) -> {
                    requireNonNull(users.get(chunk)).forEach(user -> fill(user.getKey(), user.getValue(), bytes));
                    return chunk;
                })
                .then();
    }

    private void fill(Assembly one, Part part, byte[] chunk) {
        checkPages(one.file, part, one.parts.pages(), ByteBuffer.wrap(chunk));
        for (Extent extent : part.extents()) {
            System.arraycopy(
                    chunk, (int) extent.offsetInChunk(), one.content, (int) extent.offset(), (int) extent.length());
        }
    }

    private Mono<byte[]> changed(Assembly one, FileChange.Choice changes) {
        return changes.changeOf(one.file, one.parts.zeros(), () -> beginning(one.parts))
                .map(given -> {
                    try (FileChange change = given) {
                        if (one.content.length > 0) {
                            change.apply(one.content, 0, one.content.length, 0);
                        }
                        return one.content;
                    }
                });
    }

    /** Makes a file of the same length that holds only zeros and takes no space on the disk. */
    public Mono<Void> leaveOut(StoredFile file, SafeDirectory into, FilePath path) {
        return onFiles(() -> {
                    try (SafeDirectory.OpenFile open = into.create(path)) {
                        if (file.size() > 0) {
                            open.write(ByteBuffer.allocate(1), file.size() - 1);
                        }
                        open.settle(file.mode(), file.modified());
                    }
                    done(file.size());
                })
                .onErrorMap(
                        IOException.class,
                        e -> RestoreFailure.writing(file.path().toString(), e));
    }

    /** Emits the content up to the first chunk of zeros. Called only for files whose chunks lie in order. */
    private Flux<ByteBuf> beginning(FileParts parts) {
        return Flux.fromIterable(parts.list())
                .map(Part::chunk)
                .takeWhile(chunk -> chunk instanceof LayoutChunk.Stored)
                .cast(LayoutChunk.Stored.class)
                .transform(inTurn(chunk -> chunks.read(chunk.reference()).map(Unpooled::wrappedBuffer), 1));
    }

    private Mono<Void> onFiles(Blocking step) {
        return Mono.<Void>fromCallable(() -> {
                    step.run();
                    return null;
                })
                .subscribeOn(files);
    }

    private interface Blocking {
        void run() throws IOException;
    }

    /** Reads the layout of a file. Fails with the errors of the repository. */
    public Mono<FileParts> parts(StoredFile file) {
        ChunkReference layout = file.layout();
        if (layout == null) {
            done(0);
            return Mono.just(FileParts.NONE);
        }
        return chunks.read(layout).map(line -> FileParts.of(file, line, blockSize));
    }

    /**
     * Returns the parts that are not on the disk yet.
     */
    private Mono<FileParts> missing(FileParts parts, FileChange change, SafeDirectory.OpenFile there) {
        FileChange.PageComparison comparison = change.comparison();
        if ((change != FileChange.NONE && comparison == null)
                || there.found() == 0
                || parts.known().size() == 0) {
            return Mono.just(parts);
        }
        return present.of(there, parts.known(), comparison).map(pages -> {
            done((long) pages.cardinality() * blockSize);
            return parts.without(pages, blockSize);
        });
    }

    private Mono<Void> write(StoredFile file, FileParts parts, FileChange change, PageSink into) {
        Map<ChunkReference, Part> stored = new LinkedHashMap<>();
        List<Part> zeros = new ArrayList<>();
        for (Part part : parts.list()) {
            if (part.chunk() instanceof LayoutChunk.Stored chunk) {
                stored.put(chunk.reference(), part);
            } else {
                zeros.add(part);
            }
        }
        return Flux.fromIterable(zeros)
                .transform(inTurn(part -> writeZeros(part, change, into)))
                .thenMany(Flux.fromIterable(ChunkRun.of(stored.keySet(), reading.rangeBytes())))
                .transform(
                        sideBySide(run -> out(file, run, stored, parts.pages(), change, into), reading.parallel(), 1))
                .then();
    }

    /** A restore's files: get, decrypt, expand, check, encrypt as pg_tde does, and write. Several runs of chunks do this side by side. */
    private Mono<Void> out(
            StoredFile file,
            ChunkRun run,
            Map<ChunkReference, Part> parts,
            PageList pages,
            FileChange change,
            PageSink into) {
        ChunkMemory buffers = change == FileChange.NONE ? memory : arrays;
        return chunks.getAndDecrypt(
                run,
                frames -> Flux.fromIterable(run.chunks())
                        .transform(sideBySide(
                                chunk -> {
                                    Part part = requireNonNull(parts.get(chunk));
                                    return chunks.expand(run, frames, chunk, buffers)
                                            .doOnNext(plain -> checkPages(file, part, pages, plain))
                                            .flatMap(plain -> encryptAndWrite(part, change, plain, into)
                                                    .thenReturn(plain))
                                            .doOnNext(buffers::giveBack);
                                },
                                ChunkReader.EXPANDED_AT_ONCE))
                        .then());
    }

    private Mono<?> encryptAndWrite(Part part, FileChange change, ByteBuffer plain, PageSink into) {
        Mono<?> written = change == FileChange.NONE
                ? onFiles(() -> place(part.extents(), plain, into))
                : writeChanged(part.extents(), change, ChunkMemory.arrayOf(plain), into);
        return written.doOnSuccess(any -> used(part));
    }

    /** Counts chunks that compress badly as more steps, because they take longer. */
    private void used(Part part) {
        if (part.chunk() instanceof LayoutChunk.Stored chunk) {
            long more = chunk.reference().storedLength();
            long before = stored.getAndAdd(more);
            progress.advance(0, (before + more) / storedBytesOfStep - before / storedBytesOfStep);
        }
    }

    /**
     * Changes the bytes of a chunk, by encrypting them for example, and then writes them. The result depends on the place in
     * the file. So if the same page goes to several places, they are written one after the other, each from the original bytes.
     */
    private Mono<byte[]> writeChanged(List<Extent> extents, FileChange change, byte[] plain, PageSink into) {
        List<Extent> first = new ArrayList<>();
        List<Extent> again = new ArrayList<>();
        BitSet taken = new BitSet();
        for (Extent extent : extents) {
            int from = Math.toIntExact(extent.offsetInChunk() / blockSize);
            int to = Math.toIntExact((extent.offsetInChunk() + extent.length() + blockSize - 1) / blockSize);
            int next = taken.nextSetBit(from);
            (next < 0 || next >= to ? first : again).add(extent);
            taken.set(from, to);
        }
        byte[] bytes = again.isEmpty() ? plain : plain.clone();
        Mono<byte[]> written = Mono.fromCallable(() -> {
                    first.forEach(extent ->
                            change.apply(bytes, (int) extent.offsetInChunk(), (int) extent.length(), extent.offset()));
                    return bytes;
                })
                .publishOn(files)
                .doOnNext(closed -> placeCopy(first, closed, into));
        return again.isEmpty()
                ? written
                : written.then(Mono.defer(() -> writeChanged(again, change, plain, into))
                        .subscribeOn(cpu));
    }

    private Mono<Void> writeZeros(Part part, FileChange change, PageSink into) {
        if (change == FileChange.NONE) {
            return Mono.<Void>fromRunnable(() -> placeZeros(part, into)).subscribeOn(files);
        }
        // the origin had encrypted most of the pages that hold zeros
        return Flux.fromIterable(part.extents())
                .transform(inTurn(extent -> Flux.range(
                                0, Math.toIntExact((extent.length() + ZEROS_AT_ONCE - 1) / ZEROS_AT_ONCE))
                        .transform(inTurn(
                                number -> {
                                    long done = (long) number * ZEROS_AT_ONCE;
                                    int length = (int) Math.min(ZEROS_AT_ONCE, extent.length() - done);
                                    Extent piece = new Extent(extent.offset() + done, length, extent.chunk(), 0);
                                    return Mono.defer(
                                                    () -> writeChanged(List.of(piece), change, new byte[length], into))
                                            .subscribeOn(cpu);
                                },
                                1))))
                .then();
    }

    /** Copies the bytes to memory from which {@link DirectWriter} can write. Java would copy them out of its heap in any case. */
    private void placeCopy(List<Extent> extents, byte[] bytes, PageSink into) {
        ByteBuffer copy = memory.take(bytes.length);
        place(extents, copy.put(0, bytes), into);
        memory.giveBack(copy);
    }

    private void place(List<Extent> extents, ByteBuffer bytes, PageSink into) {
        try {
            long length = 0;
            for (Extent extent : extents) {
                into.write(
                        bytes.slice(Math.toIntExact(extent.offsetInChunk()), Math.toIntExact(extent.length())),
                        extent.offset());
                length += extent.length();
            }
            progress.advance(length);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes zeros instead of leaving a hole, so that a full disk is noticed now and not when the server needs the page. */
    private void placeZeros(Part part, PageSink into) {
        try {
            for (Extent extent : part.extents()) {
                long left = extent.length();
                long at = extent.offset();
                done(left);
                while (left > 0) {
                    ByteBuffer slice = ZEROS.duplicate().limit((int) Math.min(left, ZEROS.capacity()));
                    int length = slice.remaining();
                    into.write(slice, at);
                    at += length;
                    left -= length;
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Counts as many steps as a file of this length has if it is written chunk by chunk. */
    private void done(long bytes) {
        long left = bytes;
        do {
            long step = Math.min(left, ChunkReference.MAX_CHUNK_BYTES);
            progress.advance(step);
            left -= step;
        } while (left > 0);
    }

    private void checkPages(StoredFile file, Part part, PageList pages, ByteBuffer bytes) {
        if (pages.size() == 0) {
            return;
        }
        PageDigests digests = requireNonNullElseGet(idleDigests.poll(), pageDigests);
        for (Extent extent : part.extents()) {
            for (long done = 0; done + blockSize <= extent.length(); done += blockSize) {
                long page = (extent.offset() + done) / blockSize;
                ByteBuffer plain = bytes.slice(Math.toIntExact(extent.offsetInChunk() + done), blockSize);
                if (page < pages.size() && digests.entry(pages.kind(), plain) != pages.get((int) page)) {
                    throw new IntegrityFailed("page " + page + " of '" + file.path()
                            + "' is not the one that was backed up: its digest differs from the page list");
                }
            }
        }
        idleDigests.add(digests);
    }
}
