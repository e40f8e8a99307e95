package io.tidemark.pipeline.repository.catalog.cluster;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.pipeline.base.control.Await.awaitFirst;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.sinks.SideBySide.sideBySide;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.ForkNumber;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalReader;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.heap.NamingCatalog;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import io.tidemark.pipeline.repository.catalog.pack.PackReader;
import io.tidemark.pipeline.repository.catalog.pack.ReadingTurns;
import io.tidemark.pipeline.repository.catalog.pack.StoredChunks;
import io.tidemark.pipeline.repository.catalog.pack.StoredText;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.segments.StoredSegments;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.stage.Buffers;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;

/** Reads catalogs and WAL of one backup from a repository. The methods wait, and fail with the store's errors. For one thread. */
public final class BackedUpFiles implements ClusterFiles {
    private static final int AT_ONCE = 8;
    private static final int LINES_HANDED_OVER = 1024;
    private static final Pattern WANTED = Pattern.compile("(?:global|pg_xact|pg_wal)/[^/]*|.*/1259");

    private final SealedObjects objects;
    private final Header backup;
    private final Flux<ManifestLine> manifest;
    private final BackupListing listing = new BackupListing();
    private final Map<Integer, ManifestLine.Pack> packs = new HashMap<>();
    private final List<ManifestLine.Capture> captures = new ArrayList<>();
    private final Map<FilePath, StoredFile> files = new HashMap<>();
    private final Map<FilePath, byte[]> known = new HashMap<>();
    private final StoredText text;
    private final RelationNames names;

    /**
     * Reads the manifest.
     *
     * @param manifest emits all its lines to each subscriber; it need not be stored yet
     */
    public BackedUpFiles(SealedObjects objects, Header backup, Flux<ManifestLine> manifest) {
        this.objects = objects;
        this.backup = backup;
        this.manifest = manifest;
        awaitEach(manifest.buffer(LINES_HANDED_OVER), lines -> lines.forEach(this::add));
        this.text = new StoredText(
                new StoredChunks(new PackReader(objects, new ReadingTurns(AT_ONCE)), system(), packs, objects.cpu()),
                backup.cluster().blockSize());
        this.names = new RelationNames(backup, listing, this, files.keySet());
    }

    private void add(ManifestLine line) {
        listing.add(line);
        if (line instanceof ManifestLine.Pack pack) {
            packs.put(pack.number(), pack);
        } else if (line instanceof ManifestLine.Capture capture) {
            captures.add(capture);
        } else if (line instanceof StoredFile file
                && (BackupListing.isSmallPart(file.path())
                        || WANTED.matcher(file.path().toString()).matches())) {
            files.put(file.path(), file);
        }
    }

    private SystemIdentifier system() {
        return backup.cluster().systemIdentifier();
    }

    public BackupListing listing() {
        return listing;
    }

    public Header backup() {
        return backup;
    }

    KnownKeyFiles keyFiles() {
        return new CapturedKeyFiles(objects, backup, captures);
    }

    /** Reads the relation maps of all databases side by side. */
    void readMaps() {
        awaitEach(
                Flux.fromIterable(files.values())
                        .filter(file -> file.path().name().equals(NamingCatalog.MAP))
                        .transform(sideBySide(
                                file -> text.parts(file).next().map(bytes -> Map.entry(file.path(), bytes)), AT_ONCE)),
                map -> known.put(map.getKey(), map.getValue()));
    }

    /** Only the last file stays in memory, because many rows ask for the same segment of {@code pg_xact}. */
    @Override
    public Optional<byte[]> beginning(FilePath path) {
        if (!known.containsKey(path)) {
            known.keySet().removeIf(other -> !other.name().equals(NamingCatalog.MAP));
            known.put(path, await(text.parts(file(path)).next()));
        }
        return Optional.ofNullable(known.get(path));
    }

    @Override
    public boolean pages(FilePath path, Consumer<ByteBuffer> pages) {
        int pageBytes = backup.cluster().blockSize();
        each(file(path), part -> {
            for (int at = 0; at + pageBytes <= part.length; at += pageBytes) {
                pages.accept(ByteBuffer.wrap(part, at, pageBytes));
            }
            return true;
        });
        return true;
    }

    /** Returns a relation by its file; empty if the backup's catalogs do not have it as a logged one. */
    public Optional<Relation> relation(long database, long file) {
        return names.find(database, file);
    }

    /**
     * @param path of its first file
     * @param name for people, such as {@code table shop.public.orders}
     * @param knownPages its length at the last VACUUM or ANALYZE; 0 if that is not known
     */
    public record Relation(String path, String name, long knownPages) {
        @Override
        public String toString() {
            return path + " (" + name + ")";
        }
    }

    /** Returns the files of some relations' main forks. That reads the manifest again. */
    public List<StoredFile> mainForks(Predicate<RelFileLocator> wanted) {
        return awaitList(manifest.ofType(StoredFile.class).filter(file -> {
            RelationSegment relation = file.relation();
            return relation != null && relation.fork() == ForkNumber.MAIN && wanted.test(relation.locator());
        }));
    }

    /** Returns the content of a file from a position on, up to a few MiB. */
    public byte[] part(StoredFile file, long from) {
        return await(text.part(file, from));
    }

    /** Passes on one part of a file after the other, until the consumer returns false. */
    private void each(StoredFile file, Predicate<byte[]> consumer) {
        var unused = awaitFirst(text.parts(file), consumer.negate());
    }

    /** Reads the manifest again for a file that was not expected. After VACUUM FULL, {@code pg_class} is one, so those of all databases are looked for. */
    private StoredFile file(FilePath path) {
        if (!files.containsKey(path)) {
            Set<FilePath> wanted = new HashSet<>(Set.of(path));
            known.forEach((map, bytes) -> NamingCatalog.RELATION
                    .fileIn(bytes)
                    .ifPresent(number -> wanted.add(
                            FilePath.parse(map.toString().replace(NamingCatalog.MAP, Long.toString(number))))));
            awaitEach(
                    manifest.ofType(StoredFile.class).filter(file -> wanted.contains(file.path())),
                    file -> files.put(file.path(), file));
        }
        return requireNonNull(files.get(path), path.toString());
    }

    /** Passes on the records from the redo point to the end of the backup's last segment, as long as they are wanted. */
    void replay(Consumer<WalRecord> records, BooleanSupplier isWanted) {
        replay(TimelinePath.of(TimelineHistory.none(backup.timeline())), backup.redo(), records, isWanted);
    }

    /** Does the same from a position on the way to the backup. It ends early where the WAL does not go on. */
    public void replay(TimelinePath path, Lsn from, Consumer<WalRecord> records, BooleanSupplier isWanted) {
        WalSegmentSize size = backup.cluster().segmentSize();
        WalSegmentName segment = path.segmentAt(from, size);
        // A stopped standby may have changed its timeline since its last checkpoint.
        TimelineId last = ownWal().map(WalSegmentName::timeline)
                .max(Comparator.naturalOrder())
                .orElse(backup.timeline());
        WalReader reader = new WalReader(newestOwn(segment).orElse(segment), TimelineHistory.assumed(last), record -> {
            if (!record.start().lsn().isBefore(from)) {
                records.accept(record);
            }
        });
        BooleanSupplier goesOn = () -> isWanted.getAsBoolean() && reader.end().isEmpty();
        for (;
                segment.start(size).isBefore(backup.stop().lsn()) && goesOn.getAsBoolean();
                segment = path.segmentAt(segment.end(size), size)) {
            Optional<WalSegmentName> own = newestOwn(segment);
            if (own.isPresent()) {
                each(file(FilePath.of("pg_wal/" + own.get())), part -> {
                    reader.feed(ByteBuffer.wrap(part));
                    return goesOn.getAsBoolean();
                });
            } else {
                awaitDone(Buffers.each(
                        new StoredSegments(objects, system()).content(segment, size),
                        buffer -> reader.feed(buffer.nioBuffer())));
            }
        }
    }

    private Stream<WalSegmentName> ownWal() {
        return files.keySet().stream()
                .filter(path -> path.toString().startsWith("pg_wal/") && WalSegmentName.isName(path.name()))
                .map(path -> WalSegmentName.parse(path.name()));
    }

    private Optional<WalSegmentName> newestOwn(WalSegmentName segment) {
        return ownWal().filter(own -> own.withTimeline(segment.timeline()).equals(segment))
                .max(Comparator.comparing(WalSegmentName::timeline));
    }
}
