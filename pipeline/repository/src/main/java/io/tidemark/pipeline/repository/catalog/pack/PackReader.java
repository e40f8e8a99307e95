package io.tidemark.pipeline.repository.catalog.pack;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.seal.SealGeometry;
import io.tidemark.crypto.seal.SealHeader;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.ObjectName;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.IntFunction;
import reactor.core.publisher.Mono;

/**
 * Reads ranges of packs. Small ranges are cut out of a window of a few sealed segments, and the last windows stay in memory.
 * That is because the chunks of small files lie side by side, in the order of the files. Without windows, unsealing 64 KiB for
 * each chunk took most of a restore's time: 200 MiB were unsealed to read 4 MiB, for the 967 files of a new cluster. Safe for
 * use by several threads.
 */
public final class PackReader {
    private static final int SEGMENTS_IN_WINDOW = 4;
    /** 32 windows of 256 KiB need 8 MiB. */
    private static final int WINDOWS = 32;
    /** Ranges of this length or more are read without windows. */
    static final int LARGE_BYTES = 128 << 10;

    /** Arrays that are used again are rounded up to this, because ranges differ in length by up to one chunk. */
    private static final int ARRAY_STEP_BYTES = ChunkReference.MAX_CHUNK_BYTES;

    /** Each header has 40 bytes. */
    private static final int HEADERS = 4096;

    private final SealedObjects objects;
    private final ReadingTurns turns;
    // Guarded by itself; the least recently used comes first.
    private final Map<ObjectName, Mono<SealHeader>> headers = new LinkedHashMap<>(64, 0.75f, /* accessOrder= */ true);
    // Guarded by itself; the least recently used comes first.
    private final Map<Key, Mono<byte[]>> windows = new LinkedHashMap<>(WINDOWS * 2, 0.75f, /* accessOrder= */ true);

    /**
     * Arrays that {@link #during} has finished with; at most one for each turn. They live too long for the young generation, so new ones
     * would fill the old one with garbage.
     */
    private final Queue<byte[]> spare = new ConcurrentLinkedQueue<>();

    private record Key(ObjectName pack, long window) {}

    /** @param turns limits the requests; each request takes a turn, except those for headers */
    public PackReader(SealedObjects objects, ReadingTurns turns) {
        this.objects = objects;
        this.turns = turns;
    }

    /**
     * Reads a range and uses it at once. Other than {@link #read}, this counts a large range as held in memory until it has
     * been used.
     *
     * @param use gets an array that begins with the range, lent until the returned {@code Mono} completes; must not read from a pack
     */
    public Mono<Void> during(ObjectName pack, ByteRange range, long sealedLength, Function<byte[], Mono<Void>> use) {
        if (range.length() < LARGE_BYTES) {
            return read(pack, range, sealedLength).flatMap(use);
        }
        // After a failure or a cancel, a thread may still read the array. So only a success gives it back.
        return turns.during(() -> collected(pack, range, sealedLength, this::spareArray)
                .flatMap(bytes -> use.apply(bytes).doOnSuccess(used -> spare.add(bytes))));
    }

    private byte[] spareArray(int leastLength) {
        byte[] known = spare.poll();
        return known != null && known.length >= leastLength
                ? known
                : new byte[leastLength + Math.floorMod(-leastLength, ARRAY_STEP_BYTES)];
    }

    /**
     * Returns exactly the bytes of a range of a pack's content. The receiver may keep the array, but must not change it,
     * because it is shared. Fails with {@link IntegrityFailed} and the store's errors.
     *
     * @param sealedLength length of the pack
     */
    public Mono<byte[]> read(ObjectName pack, ByteRange range, long sealedLength) {
        if (range.length() >= LARGE_BYTES || !isWithin(range, sealedLength)) {
            return direct(pack, range, sealedLength);
        }
        long first = SealGeometry.segmentOf(range.offset()) / SEGMENTS_IN_WINDOW;
        long last = SealGeometry.segmentOf(range.end() - 1) / SEGMENTS_IN_WINDOW;
        if (first == last) {
            return window(pack, first, sealedLength).map(bytes -> cut(bytes, first, range));
        }
        return window(pack, first, sealedLength)
                .flatMap(
                        left -> window(pack, last, sealedLength).map(right -> joined(left, first, right, last, range)));
    }

    private static boolean isWithin(ByteRange range, long sealedLength) {
        return range.length() > 0
                && SealGeometry.isPossible(sealedLength)
                && range.end() <= SealGeometry.plainLength(sealedLength);
    }

    private static byte[] cut(byte[] window, long number, ByteRange range) {
        byte[] bytes = new byte[Math.toIntExact(range.length())];
        System.arraycopy(window, Math.toIntExact(range.offset() - start(number)), bytes, 0, bytes.length);
        return bytes;
    }

    // A small range is shorter than a window, so it lies in two windows at most.
    private static byte[] joined(byte[] left, long first, byte[] right, long last, ByteRange range) {
        byte[] bytes = new byte[Math.toIntExact(range.length())];
        int inLeft = Math.toIntExact(start(last) - range.offset());
        System.arraycopy(left, Math.toIntExact(range.offset() - start(first)), bytes, 0, inLeft);
        System.arraycopy(right, 0, bytes, inLeft, bytes.length - inLeft);
        return bytes;
    }

    private static long start(long window) {
        return SealGeometry.plainOffsetOfSegment(window * SEGMENTS_IN_WINDOW);
    }

    private Mono<byte[]> window(ObjectName pack, long number, long sealedLength) {
        return Mono.defer(() -> {
            synchronized (windows) {
                Key key = new Key(pack, number);
                Mono<byte[]> window = windows.computeIfAbsent(key, missing -> fetched(missing, sealedLength));
                if (windows.size() > WINDOWS) {
                    windows.remove(windows.keySet().iterator().next());
                }
                return window;
            }
        });
    }

    private Mono<byte[]> fetched(Key key, long sealedLength) {
        long end = Math.min(start(key.window() + 1), SealGeometry.plainLength(sealedLength));
        return direct(key.pack(), ByteRange.of(start(key.window()), end - start(key.window())), sealedLength)
                .doOnError(e -> forget(key))
                .cache();
    }

    /** Returns the header of a pack and remembers it. Without that, each range would need two requests, one after the other. */
    private Mono<SealHeader> header(ObjectName pack) {
        return Mono.defer(() -> {
            synchronized (headers) {
                Mono<SealHeader> header = headers.computeIfAbsent(
                        pack,
                        missing -> objects.exactly()
                                .opening(missing)
                                .doOnError(e -> forgetHeader(missing))
                                .cache());
                if (headers.size() > HEADERS) {
                    headers.remove(headers.keySet().iterator().next());
                }
                return header;
            }
        });
    }

    private void forgetHeader(ObjectName pack) {
        synchronized (headers) {
            headers.remove(pack);
        }
    }

    private void forget(Key key) {
        synchronized (windows) {
            windows.remove(key);
        }
    }

    private Mono<byte[]> direct(ObjectName pack, ByteRange range, long sealedLength) {
        return turns.during(() -> collected(pack, range, sealedLength, byte[]::new));
    }

    /** @param arrays is asked again for each attempt, with the length of the range */
    private Mono<byte[]> collected(ObjectName pack, ByteRange range, long sealedLength, IntFunction<byte[]> arrays) {
        if (!isWithin(range, sealedLength)) {
            return Mono.error(
                    new IntegrityFailed(pack + " of " + sealedLength + " bytes cannot hold " + range + " of content"));
        }
        return objects.read(
                pack,
                found -> Buffers.fold(
                                header(found)
                                        .flatMapMany(header ->
                                                objects.exactly().content(found, header, range, sealedLength)),
                                () -> new Collected(pack, range, arrays.apply(Math.toIntExact(range.length()))),
                                Collected::add)
                        .map(Collected::bytes));
    }

    /** Collects the bytes of a range. For one thread at a time. */
    private static final class Collected {
        private final ObjectName pack;
        private final ByteRange range;
        private final byte[] bytes;
        private int length;

        Collected(ObjectName pack, ByteRange range, byte[] bytes) {
            this.pack = pack;
            this.range = range;
            this.bytes = bytes;
        }

        void add(ByteBuf buffer) {
            int more = buffer.readableBytes();
            if (more > range.length() - length) {
                throw new IntegrityFailed(pack + " gave more than its " + range);
            }
            buffer.readBytes(bytes, length, more);
            length += more;
        }

        byte[] bytes() {
            if (length != range.length()) {
                throw new IntegrityFailed(pack + " gave only " + length + " bytes of its " + range);
            }
            return bytes;
        }
    }
}
