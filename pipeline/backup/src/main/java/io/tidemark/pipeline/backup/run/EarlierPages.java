package io.tidemark.pipeline.backup.run;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.FileState;
import io.tidemark.pipeline.repository.catalog.manifest.Layout;
import io.tidemark.pipeline.repository.catalog.manifest.LayoutChunk;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Capture;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Pack;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Seen;
import io.tidemark.pipeline.repository.catalog.manifest.PageChecksums;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Pages that are in earlier backups already, so that a new backup refers to them instead of storing them again. Can be used by
 * any thread.
 */
public final class EarlierPages {
    /** The bit in the kind of an index entry which says that the checksums of all pages were right. */
    static final int VERIFIED = 1;

    private static final int SMALL_LAYOUT_BYTES = 16 << 10;

    private final @Nullable Header parent;
    private final String whyFull;
    private final List<Capture> captures;
    private final List<BackupLabel> interrupted;
    private final Map<Integer, Pack> packs;
    private final FileIndex files;
    private final @Nullable LayoutReader layouts;
    private final int pageBytes;

    /** Packs that the new backup must not refer to. Filled by {@link ReusedPacks}, before any file is asked for. */
    private final Set<Integer> avoided = ConcurrentHashMap.newKeySet();

    /**
     * A file that has not changed since an earlier backup read it.
     *
     * @param layout where its layout is stored
     * @param key which key files have its key, if pg_tde encrypts it; otherwise null
     * @param crc32c of the file's bytes on the server
     */
    public record Untouched(
            ChunkReference layout,
            PageChecksums checksums,
            @Nullable Capture key,
            int crc32c) {}

    /**
     * @param captures the key files that the parent's files refer to
     * @param interrupted labels of interrupted backups among the sources
     * @param layouts null if there are no files
     */
    private EarlierPages(
            @Nullable Header parent,
            String whyFull,
            List<Capture> captures,
            List<BackupLabel> interrupted,
            Map<Integer, Pack> packs,
            FileIndex files,
            @Nullable LayoutReader layouts,
            int pageBytes) {
        this.parent = parent;
        this.whyFull = whyFull;
        this.captures = List.copyOf(captures);
        this.interrupted = List.copyOf(interrupted);
        this.packs = new HashMap<>(packs);
        this.files = files;
        this.layouts = layouts;
        this.pageBytes = pageBytes;
    }

    /** Returns the pages of one backup. */
    static EarlierPages of(
            Header parent, List<Capture> captures, Map<Integer, Pack> packs, FileIndex files, LayoutReader layouts) {
        return new EarlierPages(
                parent,
                "",
                captures,
                List.of(),
                packs,
                files,
                layouts,
                parent.cluster().blockSize());
    }

    /**
     * Returns these pages, and in addition those of interrupted backups that had the same parent.
     *
     * @param left packs of the interrupted backups, the earliest backup first
     * @param repository where the packs are read
     */
    Mono<EarlierPages> with(List<Pack> left, SealedObjects repository, BackedUpCluster origin, IndexRoom room) {
        Map<Integer, Pack> all = new HashMap<>(packs);
        left.forEach(pack -> all.put(pack.number(), pack));
        FileIndex known = parent == null ? new FileIndex() : files;
        return new PackIndexes(repository, origin.system())
                .into(known, room, left)
                .map(count -> new EarlierPages(
                        parent,
                        whyFull,
                        captures,
                        left.stream().map(Pack::label).distinct().toList(),
                        all,
                        known,
                        new LayoutReader(repository, origin.system(), all),
                        origin.blockSize()));
    }

    /**
     * Returns no pages, for a full backup.
     *
     * @param whyFull why the backup does not build on an earlier one, for people
     */
    public static EarlierPages none(String whyFull) {
        return new EarlierPages(null, whyFull, List.of(), List.of(), Map.of(), new FileIndex(), null, 1);
    }

    /** Returns why the new backup does not build on an earlier one; empty if it does. */
    public String whyFull() {
        return whyFull;
    }

    /** Returns the backup that the new one builds on; null for a full backup. */
    public @Nullable BackupLabel parent() {
        return parent == null ? null : parent.label();
    }

    /** Returns the header of that backup; null for a full backup. */
    public @Nullable Header header() {
        return parent;
    }

    public int pageBytes() {
        return pageBytes;
    }

    /** Returns how the parent has stored a file in which it found no bad or torn page; null for all other files, and if an interrupted backup has stored it since. */
    public @Nullable FileState soundState(FilePath path) {
        FileIndex.Entry known = files.find(path);
        return known == null
                ? null
                : Stream.of(FileState.PLAIN, FileState.OPENED)
                        .filter(state -> known.sound() == FileIndex.sound(path, state))
                        .findFirst()
                        .orElse(null);
    }

    /** Returns the interrupted backups that the new one continues. */
    public List<BackupLabel> interrupted() {
        return interrupted;
    }

    Collection<Pack> packs() {
        return packs.values();
    }

    List<Capture> captures() {
        return captures;
    }

    FileIndex files() {
        return files;
    }

    void avoid(Pack pack) {
        avoided.add(pack.number());
    }

    /** Returns the highest pack number in use. New packs get higher ones. */
    public int highestPack() {
        return packs.keySet().stream().reduce(0, Math::max);
    }

    /** Returns the packs with these numbers that belong to earlier backups. */
    public List<Pack> packs(Collection<Integer> numbers) {
        return packs.values().stream()
                .filter(pack -> numbers.contains(pack.number()))
                .toList();
    }

    /**
     * Returns what is known of a file. If that cannot be read, the file counts as unknown and is stored again, so that a backup
     * does not fail because of an earlier one.
     */
    public Mono<KnownFile> file(FilePath path) {
        FileIndex.Entry known = files.find(path);
        return known == null || layouts == null
                ? Mono.just(KnownFile.NONE)
                : layouts.read(known.layout())
                        .map(read -> knownFile(path, known, read))
                        .onErrorReturn(PackIndexes::isExpected, KnownFile.NONE);
    }

    /** Does the same for several small files, and returns them in the same order. */
    public Mono<List<KnownFile>> smallFiles(List<FilePath> paths) {
        List<ChunkReference> places = new ArrayList<>();
        for (FilePath path : paths) {
            FileIndex.Entry known = ofSmall(path);
            if (known != null) {
                places.add(known.layout());
            }
        }
        if (layouts == null || places.isEmpty()) {
            return Mono.just(Collections.nCopies(paths.size(), KnownFile.NONE));
        }
        Mono<List<KnownFile>> alone = Flux.fromIterable(paths)
                .transform(inTurn(path -> ofSmall(path) == null ? Mono.just(KnownFile.NONE) : file(path)))
                .collectList();

        return layouts.readAll(places)
                .map(read -> knownFiles(paths, read.iterator()))
                .onErrorResume(PackIndexes::isExpected, why -> alone);
    }

    /** A file that was large before has a large layout. To store its few pages again is cheaper than to read that. */
    private FileIndex.@Nullable Entry ofSmall(FilePath path) {
        FileIndex.Entry known = files.find(path);
        return known == null || known.layout().length() > SMALL_LAYOUT_BYTES ? null : known;
    }

    private List<KnownFile> knownFiles(List<FilePath> paths, Iterator<Layout> read) {
        List<KnownFile> all = new ArrayList<>();
        for (FilePath path : paths) {
            FileIndex.Entry known = ofSmall(path);
            all.add(known == null ? KnownFile.NONE : knownFile(path, known, read.next()));
        }
        return all;
    }

    private KnownFile knownFile(FilePath path, FileIndex.Entry known, Layout read) {
        return isThere(read)
                ? new KnownFile(known.layout(), read, pageBytes, avoided, isVerified(path, known))
                : KnownFile.NONE;
    }

    private static boolean isVerified(FilePath path, FileIndex.Entry known) {
        return (known.kind() & VERIFIED) != 0
                && (known.sound() == FileIndex.sound(path, FileState.PLAIN)
                        || known.sound() == FileIndex.sound(path, FileState.OPENED));
    }

    /** Checks that all packs exist: an interrupted backup may have lost packs that its later ones refer to. */
    private boolean isThere(Layout layout) {
        return layout.chunks().stream()
                .allMatch(chunk -> !(chunk instanceof LayoutChunk.Stored stored)
                        || packs.containsKey(stored.reference().pack()));
    }

    /**
     * Returns what the parent has of a file that need not be read again. Node, size, inode and times must be the same, and the
     * file must have been unchanged for a while when the parent began.
     *
     * @param now what the file system says now; its checksum is ignored
     * @return null if the file has to be read
     */
    public @Nullable Untouched untouched(Node node, FilePath path, long size, Seen now) {
        FileIndex.Entry known = files.find(path);
        if (parent == null || known == null || !parent.node().equals(node) || known.stamp() != stamp(size, now)) {
            return null;
        }
        int capture = known.kind() >> 2;
        return new Untouched(
                known.layout(),
                checksums(known.kind()),
                capture == 0 ? null : captures.get(capture - 1),
                known.crc32c());
    }

    /**
     * Returns for each unchanged file how many bytes of each pack it needs. Fails if a layout cannot be read; then the files have to be read
     * after all.
     */
    public Mono<List<Map<Integer, Long>>> packsOf(List<Untouched> unchanged) {
        if (unchanged.isEmpty()) {
            return Mono.just(List.of());
        }
        if (layouts == null) {
            return Mono.error(new IllegalStateException("a file of no backup"));
        }
        return layouts.packs(unchanged.stream().map(Untouched::layout).toList()).doOnNext(needed -> {
            for (int i = 0; i < needed.size(); i++) {
                requireUsable(unchanged.get(i).layout().pack());
                needed.get(i).keySet().forEach(this::requireUsable);
            }
        });
    }

    private void requireUsable(Integer pack) {
        if (avoided.contains(pack)) {
            throw new IntegrityFailed("backup " + parent() + " has an unchanged file in a pack that must not be used");
        }
        if (!packs.containsKey(pack)) {
            throw new IntegrityFailed("backup " + parent() + " does not name all packs that it refers to");
        }
    }

    static long stamp(long size, Seen seen) {
        return FileIndex.stamp(
                size,
                seen.inode(),
                seen.modified().getEpochSecond(),
                seen.modified().getNano(),
                seen.changed().getEpochSecond(),
                seen.changed().getNano());
    }

    static PageChecksums checksums(int kind) {
        return (kind & VERIFIED) != 0 ? PageChecksums.VERIFIED : PageChecksums.NONE;
    }
}
