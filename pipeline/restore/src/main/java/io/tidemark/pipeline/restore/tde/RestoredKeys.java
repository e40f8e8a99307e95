package io.tidemark.pipeline.restore.tde;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.crypto.tde.relation.RelationCipher;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.keys.tde.InternalKeys;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.manifest.ClusterFacts;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.FileState;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.manifest.PageSpan;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import io.tidemark.pipeline.repository.stage.WalCipherStage;
import io.tidemark.pipeline.repository.stage.WrittenEnd;
import java.nio.channels.WritableByteChannel;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * All keys with which one run of a restore encrypts files: the internal keys of relations, and a new WAL key. Each run makes
 * another WAL key, because the same key must never encrypt two different contents at the same position. Must be closed, to wipe
 * the keys.
 */
public final class RestoredKeys implements AutoCloseable, FileChange.Choice {
    private final ClusterFacts cluster;
    private final Lsn stop;
    private final OriginKeys origin;
    private final RelationKeys relations;
    private final WalOnDisk posture;
    private final WalRangeTable wal;
    private final BackupWalRewriter ownWal;
    private final SortedMap<String, byte[]> files;
    private final List<String> remarks;
    private final Map<String, Integer> ownBits;
    private InternalKeys onDisk = InternalKeys.none();
    private SortedMap<FilePath, CopyRings.Ring> rings = Collections.emptySortedMap();
    private SortedMap<FilePath, byte[]> ringRecords = Collections.emptySortedMap();

    /**
     * @param stop the end of the WAL that the backup needs
     * @param origin given
     * @param relations given
     * @param wal the restored server's WAL keys, given
     * @param ownWal given
     * @param files the files of {@code pg_tde/}
     * @param remarks what the user should know about the keys
     * @param ownBits the lengths of the principal keys that take the place of the origin's, by their names
     */
    RestoredKeys(
            ClusterFacts cluster,
            Lsn stop,
            OriginKeys origin,
            RelationKeys relations,
            WalOnDisk posture,
            WalRangeTable wal,
            BackupWalRewriter ownWal,
            SortedMap<String, byte[]> files,
            List<String> remarks,
            Map<String, Integer> ownBits) {
        this.ownBits = Map.copyOf(ownBits);
        this.relations = relations;
        this.cluster = cluster;
        this.stop = stop;
        this.origin = origin;
        this.posture = posture;
        this.wal = wal;
        this.ownWal = ownWal;
        this.files = Collections.unmodifiableSortedMap(new TreeMap<>(files));
        this.remarks = List.copyOf(remarks);
    }

    /** The files of {@code pg_tde/} by name. The arrays are lent. */
    public SortedMap<String, byte[]> files() {
        return files;
    }

    /** @param records the records that each key ring lacks, given */
    RestoredKeys withRings(SortedMap<FilePath, CopyRings.Ring> found, SortedMap<FilePath, byte[]> records) {
        rings = found;
        ringRecords = records;
        return this;
    }

    /** The records that must be added to each key ring in the copy, perhaps none. The arrays are lent. */
    public SortedMap<FilePath, byte[]> ringRecords() {
        return Collections.unmodifiableSortedMap(ringRecords);
    }

    /** The key rings that are made because the backup has none there. */
    public List<FilePath> newRings() {
        return rings.entrySet().stream()
                .filter(ring -> ring.getValue().origin() == CopyRings.Origin.NONE
                        && !ring.getValue().missing().isEmpty())
                .map(Map.Entry::getKey)
                .toList();
    }

    /**
     * The files that the key providers in use need, such as certificates and tokens: their paths as pg_tde has them, with the
     * name of the provider.
     */
    public SortedMap<String, String> filesOfProviders() {
        return TdeFiles.of(files, Instant.EPOCH).filesOfProviders();
    }

    /** Returns the names of the origin's global providers that the restored key files still refer to. */
    Set<String> sharedProviders() {
        TdeFiles made = TdeFiles.of(files, Instant.EPOCH);
        return made.headers().values().stream()
                .map(PrincipalKeyHeader::info)
                .filter(key -> TdeFiles.providerOwner(key) == PrincipalKeyHeader.Info.SERVER)
                .flatMap(key -> made.provider(key).stream())
                .filter(provider -> origin.files().providers(PrincipalKeyHeader.Info.SERVER).stream()
                        .anyMatch(file -> file.providers().contains(provider)))
                .map(ProviderFile.Provider::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    public List<String> remarks() {
        return remarks;
    }

    /** Returns the principal keys that the server has instead of the origin's. The predicate says which databases have one. */
    List<NeededKey> ownKeys(LongPredicate isOwn) {
        TdeFiles made = TdeFiles.of(files, Instant.EPOCH);
        List<NeededKey> keys = new ArrayList<>();
        new TreeMap<>(made.headers()).forEach((file, header) -> {
            PrincipalKeyHeader.Info key = header.info();
            if (isOwn.test(key.database())) {
                keys.add(new NeededKey(
                        List.of(file),
                        Set.of(key.database()),
                        PrincipalKeyHeader.Info.SERVER,
                        made.provider(key).orElseThrow().name(),
                        key.name(),
                        /* stays= */ true,
                        new KeyAnswer(KeyAnswer.State.GIVEN, ownBits.getOrDefault(key.name(), 0), null)));
            }
        });
        return keys;
    }

    OriginKeys origin() {
        return origin;
    }

    /** Returns whether a relation gets a new key for AES-256. */
    boolean hasNewAes256() {
        return relations.hasNewAes256();
    }

    /**
     * Says with which keys the files are encrypted that the restore writes over. Their pages then need not be fetched.
     *
     * @param keys lent until this object is closed
     */
    public void findOnDisk(InternalKeys keys) {
        onDisk = keys;
    }

    /**
     * Returns the writer for a segment that only the old cluster had. The result is given.
     *
     * @param written up to where the old server has written it
     */
    public ReplayedSegment replayed(WalSegmentName segment, Lsn written, WritableByteChannel out) {
        return new ReplayedSegment(segment, cluster.segmentSize(), written, ownWal.rulesOfOld(segment), wal, out);
    }

    WalOnDisk posture() {
        return posture;
    }

    @Override
    public Mono<FileChange> changeOf(StoredFile file, List<PageSpan> zeros, Supplier<Flux<ByteBuf>> stored) {
        return Mono.defer(() -> {
            Optional<WalSegmentName> segment = BackupWalRewriter.segment(file);
            return segment.isPresent()
                    ? changeOfWal(file, segment.get(), stored)
                    : Mono.just(changeOfOther(file, zeros));
        });
    }

    private Mono<FileChange> changeOfWal(StoredFile file, WalSegmentName segment, Supplier<Flux<ByteBuf>> stored) {
        WalRangeTable origins = file.state() == FileState.AS_FOUND ? originsWal(file) : null;
        WalSegmentSize size = cluster.segmentSize();
        Supplier<Flux<ByteBuf>> plain = () -> plain(segment, origins, stored);
        return ownWal.changes(segment, size, plain).flatMap(changed -> {
            if (wal.ranges().isEmpty() && origins == null && changed == WalChanges.NONE) {
                return Mono.just(FileChange.NONE);
            }
            boolean isLast =
                    segment.start(size).isBefore(stop) && segment.end(size).isAfter(stop);
            Mono<Lsn> end = isLast ? writtenEnd(segment, plain) : Mono.just(segment.end(size));
            return end.map(written ->
                    new WalEncryption(segment, size, written, cluster.walBlockSize(), changed, wal, origins));
        });
    }

    /**
     * Emits the end of the written part of the last segment. A standby may have received more WAL than the backup needs, and
     * this WAL may exist nowhere else.
     */
    private Mono<Lsn> writtenEnd(WalSegmentName segment, Supplier<Flux<ByteBuf>> plain) {
        return WrittenEnd.of(segment, TimelineHistory.assumed(segment.timeline()), Flux.defer(plain))
                .map(end -> end.isBefore(stop) ? stop : end);
    }

    private Flux<ByteBuf> plain(
            WalSegmentName segment, @Nullable WalRangeTable origins, Supplier<Flux<ByteBuf>> stored) {
        return origins == null
                ? stored.get()
                : new WalCipherStage(origins, segment, cluster.segmentSize()).decrypt(stored.get());
    }

    private FileChange changeOfOther(StoredFile file, List<PageSpan> zeros) {
        RelationSegment relation = file.relation();
        if (relation != null) {
            return changeOfRelation(file, relation, zeros);
        }
        if (file.state() != FileState.PLAIN) {
            throw new IntegrityFailed("'" + file.path() + "' has state " + file.state()
                    + ", but is neither a relation file nor a WAL segment");
        }
        return FileChange.NONE;
    }

    private int blocksPerFile(StoredFile file) {
        if (cluster.blockSize() != RelationCipher.PAGE_BYTES) {
            throw new IntegrityFailed("'" + file.path() + "' is encrypted in pages of " + cluster.blockSize()
                    + " bytes, and pg_tde has pages of " + RelationCipher.PAGE_BYTES);
        }
        return cluster.relationSegmentBlocks();
    }

    private FileChange changeOfRelation(StoredFile file, RelationSegment relation, List<PageSpan> zeros) {
        if (staysAsStored(file, relation.locator())) {
            return FileChange.NONE;
        }
        InternalKey key = keyOnDisk(relation.locator());
        if (file.state() == FileState.AS_FOUND) {
            return new KeyReplacement(file.path(), relation, blocksPerFile(file), originsKey(relation.locator()), key);
        }
        InternalKey other = onDisk.relation(relation.locator())
                .filter(found -> !Arrays.equals(found.baseIv(), key.baseIv()))
                .orElse(null);
        return new RelationEncryption(relation, blocksPerFile(file), key, zeros, other);
    }

    private boolean staysAsStored(StoredFile file, RelFileLocator relation) {
        return file.state() == FileState.PLAIN
                || (file.state() == FileState.AS_FOUND && (!relations.areNew() || origin.wasNeverSeen(relation)));
    }

    private InternalKey keyOnDisk(RelFileLocator relation) {
        return relations.areNew() ? relations.of(relation).orElseThrow() : originsKey(relation);
    }

    /** Returns copies of the keys that these relation files need, given. */
    public FillingKeys forLater(Collection<StoredFile> later) {
        Map<RelFileLocator, InternalKey> written = new HashMap<>();
        Map<RelFileLocator, InternalKey> stored = new HashMap<>();
        int blocks = 0;
        for (StoredFile file : later) {
            RelFileLocator relation = requireNonNull(file.relation()).locator();
            if (!staysAsStored(file, relation)) {
                blocks = blocksPerFile(file);
                written.computeIfAbsent(relation, one -> keyOnDisk(one).duplicate());
                if (file.state() == FileState.AS_FOUND) {
                    stored.computeIfAbsent(relation, one -> originsKey(one).duplicate());
                }
            }
        }
        WalRangeTable noWal = WalRangeTable.of(List.of());
        return new FillingKeys(new InternalKeys(noWal, written), new InternalKeys(noWal, stored), blocks);
    }

    private InternalKey originsKey(RelFileLocator relation) {
        return origin.relation(relation)
                .orElseThrow(() -> new IntegrityFailed("no capture of the backup has the key of relation " + relation));
    }

    private WalRangeTable originsWal(StoredFile file) {
        return origin.wal()
                .orElseThrow(() -> new IntegrityFailed("'" + file.path()
                        + "' is stored under the origin's encryption, and nothing has the key of its range"));
    }

    @Override
    public void close() {
        ringRecords.values().forEach(records -> Arrays.fill(records, (byte) 0));
        wal.close();
        ownWal.close();
        origin.close();
        relations.close();
    }
}
