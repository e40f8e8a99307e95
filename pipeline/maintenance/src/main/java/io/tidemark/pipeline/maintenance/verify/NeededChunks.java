package io.tidemark.pipeline.maintenance.verify;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.sinks.InTurn.inTurn;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;
import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.keyset.PageDigests;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.catalog.manifest.Extent;
import io.tidemark.pipeline.repository.catalog.manifest.Layout;
import io.tidemark.pipeline.repository.catalog.manifest.LayoutChunk;
import io.tidemark.pipeline.repository.catalog.manifest.LayoutLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Pack;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestReader;
import io.tidemark.pipeline.repository.catalog.manifest.PageList;
import io.tidemark.pipeline.repository.catalog.pack.PackReader;
import io.tidemark.pipeline.repository.catalog.pack.ReadingTurns;
import io.tidemark.pipeline.repository.catalog.pack.StoredChunks;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.sinks.ObjectName;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.IntToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Signal;
import reactor.core.scheduler.Scheduler;
import reactor.util.retry.Retry;

/**
 * What some backups need of each pack: which chunks, and which digests their pages must have. It reads each manifest, and then each
 * layout once, however many backups share it. Memory grows with the number of packs; all else goes into a {@link NoteFile}.
 */
public final class NeededChunks implements AutoCloseable {
    private static final int BUFFER_BYTES = 8 << 20;
    private static final int NOTE_BYTES = 40;
    private static final int NOTES_IN_BLOCK = 1024;
    private static final int LAYOUTS_AT_ONCE = 4;

    /** The layouts of small files are read in batches of about this size. */
    private static final int BATCH_BYTES = 32 << 10;

    private static final List<PageDigests.Kind> KINDS = List.of(PageDigests.Kind.values());

    private final SealedObjects objects;
    private final SystemIdentifier system;
    private final Scheduler cpu;
    private final NoteFile notes;
    /** How many pages of each run have their digests compared. */
    private final int mostPages;

    private final List<BackupLabel> backups = new ArrayList<>();
    private final Map<BackupLabel, Integer> pageBytes = new HashMap<>();
    private final Map<Pack, Needed> packs = new LinkedHashMap<>();
    private final Map<Integer, List<Needed>> byNumber = new HashMap<>();
    private final Set<CatalogName> captures = new HashSet<>();

    /** The sets of backups that share a layout. A note has the place of its set in this list. */
    private final List<BitSet> sets = new ArrayList<>();

    private final Map<BitSet, Integer> setNumbers = new HashMap<>();

    /** One pack. Backups are numbered in the order in which they were added. */
    static final class Needed {
        final Pack pack;
        final BitSet backups = new BitSet();

        /** The backups that have a layout in this pack which cannot be used. */
        final BitSet withoutLayout = new BitSet();

        @Nullable
        RuntimeException layoutFailure;

        private long layouts = NoteFile.EMPTY;
        private long claims = NoteFile.EMPTY;

        private Needed(Pack pack) {
            this.pack = pack;
        }
    }

    /**
     * Says that a chunk exists, and what some of its pages hold.
     *
     * @param pages 0 if the backup has no digests for this part of the file
     * @param digest see {@link #digest}
     */
    record Claim(ChunkReference chunk, int firstPage, int pages, PageDigests.Kind kind, long digest) {
        /** Joins the digests of consecutive pages. They are random, so a simple sum is enough. */
        static long digest(int first, int count, IntToLongFunction pages) {
            long sum = 0;
            for (int page = first; page < first + count; page++) {
                sum = sum * 31 + pages.applyAsLong(page);
            }
            return sum;
        }
    }

    private record SizedLayout(ChunkReference place, long fileBytes) {}

    NeededChunks(
            SealedObjects objects, SystemIdentifier system, Path spill, VerifyRequest.Digests digests, Scheduler cpu) {
        this.mostPages = digests == VerifyRequest.Digests.ALL ? Integer.MAX_VALUE : 1;
        this.objects = objects;
        this.system = system;
        this.cpu = cpu;
        this.notes = new NoteFile(spill, BUFFER_BYTES);
    }

    /** Reads what one backup needs. The caller closes the result. */
    public static NeededChunks of(SealedObjects objects, SystemIdentifier system, BackupLabel backup, Path spill) {
        NeededChunks needs = new NeededChunks(objects, system, spill, VerifyRequest.Digests.ALL, objects.cpu());
        try {
            needs.add(backup);
            needs.readLayouts();
            for (Needed needed : needs.packs()) {
                if (needed.layoutFailure != null) {
                    throw needed.layoutFailure;
                }
            }
            return needs;
        } catch (RuntimeException | Error failure) {
            needs.close();
            throw failure;
        }
    }

    /** Returns the offsets of the needed chunks and layouts in a pack. */
    public Set<Long> offsets(Pack pack) {
        Needed needed = requireNonNull(packs.get(pack));
        Set<Long> offsets = new HashSet<>();
        claims(needed).keySet().forEach(claim -> offsets.add(claim.chunk().offset()));
        notes.read(needed.layouts, note -> offsets.add(note.getLong()));
        return offsets;
    }

    /** Reads a manifest. If that fails in the middle, what it has said so far is still verified. */
    void add(BackupLabel label) {
        add(label, ManifestReader::lines);
    }

    /** Reads only which packs and captures a backup needs. */
    void addHead(BackupLabel label) {
        add(label, ManifestReader::head);
    }

    private void add(BackupLabel label, BiFunction<Flux<ByteBuf>, String, Flux<ManifestLine>> reading) {
        if (!backups.contains(label)) {
            backups.add(label);
        }
        int backup = backups.indexOf(label);
        ObjectName name = ObjectNames.manifest(system, label);
        // The lines are small and many, so they are handed over in batches.
        awaitEach(
                reading.apply(objects.file(name), name.value()).buffer(NOTES_IN_BLOCK),
                lines -> lines.forEach(line -> add(backup, line)));
    }

    private void add(int backup, ManifestLine line) {
        if (line instanceof ManifestLine.Header header) {
            pageBytes.put(backups.get(backup), header.cluster().blockSize());
        } else if (line instanceof ManifestLine.Capture capture) {
            captures.add(new CatalogName.Capture(system, capture.node(), capture.capture()));
        } else if (line instanceof Pack pack) {
            packs.computeIfAbsent(pack, first -> {
                        Needed needed = new Needed(pack);
                        byNumber.computeIfAbsent(pack.number(), any -> new ArrayList<>())
                                .add(needed);
                        return needed;
                    })
                    .backups
                    .set(backup);
        } else if (line instanceof ManifestLine.StoredFile file && file.layout() != null) {
            Needed needed = pack(backup, file.layout().pack());
            needed.layouts = notes.add(
                    needed.layouts,
                    put(ByteBuffer.allocate(NOTE_BYTES), file.layout())
                            .putLong(file.size())
                            .putInt(backup)
                            .flip());
        }
    }

    private Needed pack(int backup, int number) {
        for (Needed needed : byNumber.getOrDefault(number, List.of())) {
            if (needed.backups.get(backup)) {
                return needed;
            }
        }
        throw new IntegrityFailed(
                "backup " + backups.get(backup) + " needs a pack " + number + ", which its manifest does not name");
    }

    private static ByteBuffer put(ByteBuffer note, ChunkReference chunk) {
        return note.putLong(chunk.offset()).putInt(chunk.storedLength()).putInt(chunk.length());
    }

    private static ChunkReference chunk(Needed needed, ByteBuffer note) {
        return new ChunkReference(needed.pack.number(), note.getLong(), note.getInt(), note.getInt());
    }

    /** Reads the layouts of all backups that were added, pack by pack and in the order in which they lie there. */
    void readLayouts() {
        PackReader reader = new PackReader(objects, new ReadingTurns(LAYOUTS_AT_ONCE));
        for (Needed needed : packs.values()) {
            Map<SizedLayout, BitSet> layouts = new TreeMap<>(
                    Comparator.comparingLong((SizedLayout one) -> one.place().offset())
                            .thenComparingLong(SizedLayout::fileBytes));
            notes.read(
                    needed.layouts,
                    note -> layouts.computeIfAbsent(
                                    new SizedLayout(chunk(needed, note), note.getLong()), any -> new BitSet())
                            .set(note.getInt()));
            StoredChunks chunks = new StoredChunks(reader, system, Map.of(needed.pack.number(), needed.pack), cpu);
            awaitEach(
                    Flux.fromIterable(batches(layouts.keySet()))
                            .transform(sideBySideInOrder(batch -> read(chunks, batch), LAYOUTS_AT_ONCE, 1))
                            .limitRate(LAYOUTS_AT_ONCE),
                    read -> read.forEach(
                            (layout, line) -> addLayout(needed, layout, line, requireNonNull(layouts.get(layout)))));
        }
    }

    private static List<List<SizedLayout>> batches(Collection<SizedLayout> layouts) {
        List<List<SizedLayout>> batches = new ArrayList<>();
        long bytes = BATCH_BYTES;
        for (SizedLayout layout : layouts) {
            if (bytes >= BATCH_BYTES) {
                batches.add(new ArrayList<>());
                bytes = 0;
            }
            batches.get(batches.size() - 1).add(layout);
            bytes += layout.place().length();
        }
        return batches;
    }

    /** If the layouts cannot be read together, each is read alone, to find out which of them are damaged. */
    private static Mono<Map<SizedLayout, Signal<byte[]>>> read(StoredChunks chunks, List<SizedLayout> batch) {
        Flux<Signal<byte[]>> alone = Flux.fromIterable(batch)
                .transform(inTurn(layout -> chunks.read(layout.place())
                        .retryWhen(Retry.max(1)
                                .filter(Unreadable::isDamaged)
                                .onRetryExhaustedThrow((retry, last) -> last.failure()))
                        .materialize()));
        return chunks.readAll(batch.stream().map(SizedLayout::place).toList(), (place, line) -> Signal.next(line))
                .onErrorResume(
                        why -> why instanceof RuntimeException failure && Unit.Result.isOfOneObject(failure),
                        why -> alone.collectList())
                .map(lines -> {
                    Map<SizedLayout, Signal<byte[]>> all = new LinkedHashMap<>();
                    for (int i = 0; i < batch.size(); i++) {
                        all.put(batch.get(i), lines.get(i));
                    }
                    return all;
                });
    }

    private void addLayout(Needed in, SizedLayout sized, Signal<byte[]> line, BitSet users) {
        try {
            byte[] bytes = line.get();
            claim(
                    LayoutLine.read(bytes == null ? await(Mono.just(line).<byte[]>dematerialize()) : bytes),
                    sized.fileBytes(),
                    users);
        } catch (IllegalArgumentException | ArithmeticException wrong) {
            in.layoutFailure = new IntegrityFailed(
                    name(in).objectName() + " is corrupt: the layout at "
                            + sized.place().offset() + " does not fit its file: " + wrong.getMessage(),
                    wrong);
            in.withoutLayout.or(users);
        } catch (RuntimeException failure) {
            if (!Unit.Result.isOfOneObject(failure)) {
                throw failure;
            }
            in.layoutFailure = failure;
            in.withoutLayout.or(users);
        }
    }

    private void claim(Layout layout, long fileBytes, BitSet users) {
        int page = pageBytes(users);
        int set = setNumbers.computeIfAbsent(users, first -> {
            sets.add(first);
            return sets.size() - 1;
        });
        PageList digests = layout.pages();
        Map<Integer, List<Extent>> byPack = layout.extents(fileBytes, page).stream()
                .filter(extent -> extent.chunk() instanceof LayoutChunk.Stored)
                .collect(Collectors.groupingBy(extent ->
                        ((LayoutChunk.Stored) extent.chunk()).reference().pack()));
        byPack.forEach((number, extents) -> {
            Needed needed = users.stream()
                    .mapToObj(backup -> pack(backup, number))
                    .toList()
                    .get(0);
            for (int from = 0; from < extents.size(); from += NOTES_IN_BLOCK) {
                List<Extent> some = extents.subList(from, Math.min(extents.size(), from + NOTES_IN_BLOCK));
                ByteBuffer block = ByteBuffer.allocate(some.size() * NOTE_BYTES);
                for (Extent extent : some) {
                    int pages = digests == null || extent.offset() % page != 0
                            ? 0
                            : (int) Math.min(mostPages, extent.length() / page);
                    put(block, ((LayoutChunk.Stored) extent.chunk()).reference())
                            .putInt((int) (extent.offsetInChunk() / page))
                            .putInt(pages)
                            .putInt(digests == null ? 0 : KINDS.indexOf(digests.kind()))
                            .putLong(
                                    digests == null
                                            ? 0
                                            : Claim.digest((int) (extent.offset() / page), pages, digests::get))
                            .putInt(set);
                }
                needed.claims = notes.add(needed.claims, block.flip());
            }
        });
    }

    /** Returns what the layouts say about a pack, and which backups depend on each claim. Any thread may call this. */
    Map<Claim, BitSet> claims(Needed needed) {
        Map<Claim, BitSet> claims = new HashMap<>();
        notes.read(needed.claims, block -> {
            while (block.hasRemaining()) {
                claims.computeIfAbsent(
                                new Claim(
                                        chunk(needed, block),
                                        block.getInt(),
                                        block.getInt(),
                                        KINDS.get(block.getInt()),
                                        block.getLong()),
                                any -> new BitSet())
                        .or(sets.get(block.getInt()));
            }
        });
        return claims;
    }

    /** Backups that share a pack have the same block size. */
    int pageBytes(BitSet some) {
        return requireNonNull(pageBytes.get(backups.get(some.nextSetBit(0))));
    }

    List<BackupLabel> labels(BitSet some) {
        return some.stream().mapToObj(backups::get).sorted().toList();
    }

    CatalogName.Pack name(Needed needed) {
        return new CatalogName.Pack(system, needed.pack.label(), needed.pack.number());
    }

    Collection<Needed> packs() {
        return packs.values();
    }

    /** Returns the captures of pg_tde's key files that the manifests name. */
    Set<CatalogName> captures() {
        return captures;
    }

    @Override
    public void close() {
        notes.close();
    }
}
