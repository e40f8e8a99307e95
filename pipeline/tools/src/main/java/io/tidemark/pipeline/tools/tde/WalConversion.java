package io.tidemark.pipeline.tools.tde;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.TdeFiles.Scope;
import io.tidemark.pipeline.keys.tde.UnwrittenPages;
import io.tidemark.pipeline.postgres.wal.SegmentCheck;
import io.tidemark.pipeline.postgres.wal.SegmentCheck.Extent;
import io.tidemark.pipeline.postgres.wal.SegmentReport;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.stage.CheckWal;
import io.tidemark.pipeline.repository.stage.FileSource;
import io.tidemark.pipeline.repository.stage.WalCipherStage;
import io.tidemark.pipeline.repository.stage.WrittenEnd;
import io.tidemark.pipeline.tools.tde.KeyDirectory.LoadedKeys;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Decrypts a WAL segment, or encrypts it as a server with these keys would. pg_tde authenticates neither WAL nor where its
 * ranges begin. So the plain WAL is checked, page by page and record by record, before anything is written.
 */
public final class WalConversion {
    private static final int PAGE_BYTES = 8192;

    private final KeyDirectory keys;
    private final Scheduler files;

    public WalConversion(KeyDirectory keys, Scheduler files) {
        this.keys = keys;
        this.files = files;
    }

    /** What the ranges say about a segment. */
    public enum Coverage {
        /** At least a part of it is encrypted. */
        ENCRYPTED,
        /** It lies in a plain range. */
        PLAIN,
        /** It lies before the first range, or there are no ranges. Then it is plain, too. */
        NONE
    }

    /**
     * A segment in a file, which is as long as the cluster's segments.
     *
     * @param name gives the timeline and position, whatever the file's name is now
     */
    public record Segment(Path file, WalFileName name) {
        private WalSegmentName segment() {
            if (name instanceof WalFileName.Segment whole) {
                return whole.name();
            }
            if (name instanceof WalFileName.Partial partial) {
                return partial.name();
            }
            throw new UsageError(name + " is not a segment: pg_tde does not encrypt such files");
        }

        private Extent extent() {
            return name instanceof WalFileName.Partial ? Extent.PARTIAL : Extent.WHOLE;
        }

        private WalSegmentSize size() throws IOException {
            if (!Files.isRegularFile(file)) {
                throw new UsageError(file + " is not a file");
            }
            long bytes = Files.size(file);
            if (!WalSegmentSize.isPossible(bytes) || !segment().fits(new WalSegmentSize((int) bytes))) {
                throw new IntegrityFailed(file + " has " + bytes + " bytes, which no segment of that name has");
            }
            return new WalSegmentSize((int) bytes);
        }
    }

    /** Decrypts a segment. In a partial segment, the bytes after the last record become zeros. */
    public Mono<Coverage> decrypt(Segment segment, Destination to) {
        return converted(
                segment,
                LoadedKeys::ranges,
                (ranges, size, found) -> decrypted(segment, ranges, size, found, to, WalConversion::whole));
    }

    /**
     * Decrypts a segment for archiving. A server keeps a segment until it is archived, and would fill its disk if a segment
     * were always refused. So this accepts damaged records, and reports them. If the server has no keys of WAL, it has never
     * encrypted any. Then the segment is copied unchanged, if its pages are valid plain ones.
     *
     * @param damaged is called with the LSN of each damaged record, once for each reading of the content
     */
    public Mono<Coverage> decryptToArchive(Segment segment, Destination to, Consumer<Lsn> damaged) {
        return size(segment)
                .flatMap(size -> keys.useOfServer(loaded -> converted(
                                segment,
                                size,
                                loaded.rangesIfAny(),
                                (ranges, same, found) -> decrypted(segment, ranges, same, found, to, telling(damaged)))
                        .onErrorMap(
                                IntegrityFailed.class,
                                failed -> loaded.hasRanges() ? failed : withoutKeys(loaded, failed))));
    }

    private static IntegrityFailed withoutKeys(KeyDirectory.LoadedKeys loaded, IntegrityFailed failed) {
        return new IntegrityFailed(
                loaded.path() + " has no WAL keys, and without decryption, " + failed.getMessage(),
                KeyDirectory.WHO_HAS_THEM,
                failed);
    }

    private Mono<Void> decrypted(
            Segment segment,
            WalRangeTable ranges,
            WalSegmentSize size,
            Coverage found,
            Destination to,
            Function<SegmentReport, Mono<ByteBuf>> judge) {
        WalCipherStage cipher = new WalCipherStage(ranges, segment.segment(), size);
        Flux<ByteBuf> bytes = new FileSource(segment.file(), files).bytes();
        Flux<ByteBuf> plain =
                written(segment, cipher, cipher.decrypt(bytes)).flatMapMany(upToThere -> upToThere.decrypt(bytes));
        return to.write(checked(segment, plain, judge)
                .onErrorResume(
                        IntegrityFailed.class,
                        failed -> unfinished(segment, ranges, size, cipher.decrypt(bytes))
                                .defaultIfEmpty(found == Coverage.ENCRYPTED ? opened(failed) : failed)
                                .flatMap(Mono::error)));
    }

    /** Emits the error for a segment that is sound as far as the server has written it, and has nothing after that. */
    private Mono<IntegrityFailed> unfinished(
            Segment segment, WalRangeTable ranges, WalSegmentSize size, Flux<ByteBuf> plain) {
        WalSegmentName name = segment.segment();
        return WrittenEnd.of(name, history(segment), plain)
                .filter(end -> segment.extent() == Extent.WHOLE && end.isAfter(name.start(size)))
                .publishOn(files)
                .filterWhen(end -> Mono.fromCallable(() -> isUnwrittenAfter(segment, ranges, size, end)))
                .map(end -> new IntegrityFailed(
                        name + " is not finished: the server has written it up to " + end
                                + ", and the keys fit that part",
                        "--name " + name + ".partial decrypts what is there"))
                .onErrorComplete(IntegrityFailed.class);
    }

    private static boolean isUnwrittenAfter(Segment segment, WalRangeTable ranges, WalSegmentSize size, Lsn end)
            throws IOException {
        long next = end.plus(PAGE_BYTES - 1)
                .alignedDown(PAGE_BYTES)
                .distanceFrom(segment.segment().start(size));
        ByteBuffer page = ByteBuffer.allocate(UnwrittenPages.BYTES);
        try (FileChannel file = FileChannel.open(segment.file());
                UnwrittenPages pages = new UnwrittenPages(ranges, size)) {
            // The first page after the end shows lost keys, and the last page shows damage in the middle.
            for (long offset : new long[] {next, size.bytes() - PAGE_BYTES}) {
                if (file.read(page.clear(), offset) < page.capacity()
                        || !pages.isUnwritten(segment.segment(), offset, page.flip())) {
                    return false;
                }
            }
            return true;
        }
    }

    /**
     * Encrypts a plain segment.
     *
     * @return fails with {@link KeysFailed} if no range covers the segment, because it would stay plain
     */
    public Mono<Coverage> encrypt(Segment segment, Destination to) {
        return converted(segment, LoadedKeys::soundRanges, (ranges, size, found) -> {
            if (found == Coverage.NONE) {
                throw notCovered(segment.name().toString());
            }
            WalCipherStage cipher = new WalCipherStage(ranges, segment.segment(), size);
            Flux<ByteBuf> plain = checked(segment, new FileSource(segment.file(), files).bytes(), WalConversion::whole);
            return to.write(written(segment, cipher, plain).flatMapMany(upToThere -> upToThere.encrypt(plain)));
        });
    }

    private static IntegrityFailed opened(IntegrityFailed failed) {
        return new IntegrityFailed(
                "decrypted with these keys, " + failed.getMessage(),
                "do the keys come from the server that wrote the segment, and are they no older than it?",
                failed);
    }

    /**
     * Encrypts a whole segment from a stream that can be read only once, for recovery. It accepts damaged records, because
     * recovery needs the records before them.
     *
     * @param plain the segment, whose buffers are released here; it may end with an error, and then nothing is written
     * @param uncovered what to do if no range covers the segment
     * @param damaged is called with the LSN of each damaged record
     */
    public Mono<Coverage> encryptStreamed(
            WalSegmentName name,
            WalSegmentSize size,
            Flux<ByteBuf> plain,
            Destination to,
            Uncovered uncovered,
            Consumer<Lsn> damaged) {
        return keys.use(Scope.WAL, loaded -> {
            WalRangeTable ranges = loaded.soundRanges();
            Coverage found = coverage(ranges, name, size);
            if (found == Coverage.NONE && uncovered == Uncovered.REFUSED) {
                throw notCovered(name.toString());
            }
            Segment segment = new Segment(Path.of(name.toString()), new WalFileName.Segment(name));
            return to.write(new WalCipherStage(ranges, name, size).encrypt(checked(segment, plain, telling(damaged))))
                    .thenReturn(found);
        });
    }

    /** What to do with plain WAL that no range covers. The server would read it as plain. */
    public enum Uncovered {
        REFUSED,
        STAYS_PLAIN
    }

    // The server could read the segment without encryption, but the user has asked for encryption.
    private static KeysFailed notCovered(String name) {
        return new KeysFailed(
                Reason.ABSENT,
                "no range of this server's WAL keys covers " + name + ": it would stay plain",
                "are these the keys of the server that will read the segment?",
                null);
    }

    /** Returns a cipher that stops where the written part of a partial segment ends. */
    private static Mono<WalCipherStage> written(Segment segment, WalCipherStage cipher, Flux<ByteBuf> plain) {
        return segment.extent() == Extent.WHOLE
                ? Mono.just(cipher)
                : WrittenEnd.of(segment.segment(), history(segment), plain).map(cipher::writtenUpTo);
    }

    private interface Conversion {
        Mono<Void> run(WalRangeTable ranges, WalSegmentSize size, Coverage found);
    }

    private Mono<Coverage> converted(
            Segment segment, Function<LoadedKeys, WalRangeTable> ranges, Conversion conversion) {
        return size(segment)
                .flatMap(size ->
                        keys.use(Scope.WAL, loaded -> converted(segment, size, ranges.apply(loaded), conversion)));
    }

    private Mono<WalSegmentSize> size(Segment segment) {
        return Mono.fromCallable(segment::size).subscribeOn(files);
    }

    private static Mono<Coverage> converted(
            Segment segment, WalSegmentSize size, WalRangeTable ranges, Conversion conversion) {
        Coverage found = coverage(ranges, segment.segment(), size);
        return conversion.run(ranges, size, found).thenReturn(found);
    }

    static Coverage coverage(WalRangeTable ranges, WalSegmentName segment, WalSegmentSize size) {
        WalLocation start = new WalLocation(segment.timeline(), segment.start(size));
        if (ranges.hasEncrypted(start, size.bytes())) {
            if (!ranges.part(start, size.bytes()).isOpen()) {
                throw new IntegrityFailed(
                        "the key of a range that covers " + segment + " is damaged in " + TdeFiles.WAL_KEYS,
                        "tidemark tde keys names the range; an older copy of the file may still have its key");
            }
            return Coverage.ENCRYPTED;
        }
        WalLocation last = new WalLocation(segment.timeline(), start.lsn().plus(size.bytes() - 1L));
        return ranges.at(last).isPresent() ? Coverage.PLAIN : Coverage.NONE;
    }

    /**
     * Returns the same bytes. Ends with an error if they are not a valid segment of this name, or if {@code judge} returns one.
     */
    private static Flux<ByteBuf> checked(
            Segment segment, Flux<ByteBuf> plain, Function<SegmentReport, Mono<ByteBuf>> judge) {
        return Flux.defer(() -> {
            CheckWal check =
                    new CheckWal(SegmentCheck.ofAnySystem(segment.segment(), segment.extent(), history(segment)));
            return plain.transform(check::apply).concatWith(check.report().flatMap(judge));
        });
    }

    // If a range begins a little too early or too late, which pg_tde cannot notice, only single records are damaged.
    private static Mono<ByteBuf> whole(SegmentReport report) {
        return report.badRecords().isEmpty()
                ? Mono.empty()
                : Mono.error(new IntegrityFailed(
                        "the record at " + report.badRecords().get(0)
                                + " fails its CRC: it is damaged, or was decrypted with the wrong key"));
    }

    private static Function<SegmentReport, Mono<ByteBuf>> telling(Consumer<Lsn> damaged) {
        return report -> {
            report.badRecords().forEach(damaged);
            return Mono.empty();
        };
    }

    private static TimelineHistory history(Segment segment) {
        return TimelineHistory.assumed(segment.segment().timeline());
    }
}
