package io.tidemark.pipeline.catalog.holdings;

import static io.tidemark.pipeline.control.Await.await;
import static io.tidemark.pipeline.control.Await.awaitDone;
import static io.tidemark.pipeline.control.Await.sequential;
import static io.tidemark.pipeline.control.Together.together;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.Systems;
import io.tidemark.pipeline.catalog.cluster.ClusterVerdicts;
import io.tidemark.pipeline.catalog.damage.Damage;
import io.tidemark.pipeline.catalog.damage.DamageRecords;
import io.tidemark.pipeline.catalog.damage.KnownDamage;
import io.tidemark.pipeline.catalog.expiry.ExpiredWal;
import io.tidemark.pipeline.catalog.expiry.RemovalMarks;
import io.tidemark.pipeline.catalog.expiry.RemovalMarks.Removal;
import io.tidemark.pipeline.catalog.heads.BackupHeads;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.catalog.holdings.RootInfo.RivalWal;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Timeline;
import io.tidemark.pipeline.catalog.layout.BackupLabel;
import io.tidemark.pipeline.catalog.layout.CatalogName;
import io.tidemark.pipeline.catalog.layout.ObjectNames;
import io.tidemark.pipeline.catalog.layout.ProofName;
import io.tidemark.pipeline.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.catalog.layout.TimelineMark;
import io.tidemark.pipeline.catalog.log.ArchivedLog;
import io.tidemark.pipeline.catalog.log.IndexKeeper;
import io.tidemark.pipeline.catalog.log.ListedWal;
import io.tidemark.pipeline.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.catalog.segments.StoredHistory;
import io.tidemark.pipeline.catalog.segments.StoredSegments;
import io.tidemark.pipeline.catalog.segments.StreamedSegments;
import io.tidemark.pipeline.catalog.spans.SegmentRuns;
import io.tidemark.pipeline.catalog.spans.StreamedWal;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.sinks.StoredObject;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * What a repository holds of one system: WAL in all its forms, timelines, backups, and the decisions about them.
 *
 * <p>Each part is read when it is first asked for, and never again, so a fresh look needs a new inventory. A method that reads waits as {@code
 * control.Await} says, and fails with the store's errors. {@link RootInfo#of} and {@link #ofListing} say which parts they have read already; any thread
 * may ask for those, even after the repository was closed. Otherwise an inventory is for one thread.
 *
 * <p>An object that cannot be read is part of the result, or the caller says what to do with it: a restore must refuse where a report only shows a
 * problem. Memory grows with backups, timelines and gaps, and not with segments. Only {@link #headsWithPacks} keeps packs.
 */
public final class Inventory {
    /** The largest number of timelines or backups, which limits the memory. No cluster has so many. */
    private static final int MOST_ENTRIES = 100_000;

    private final SealedObjects objects;
    private final SystemIdentifier system;
    private final String where;
    private final ReadOnce<Optional<WalSegmentSize>> size = new ReadOnce<>(this::readSegmentSize);
    private final ReadOnce<StoredWal> wal = new ReadOnce<>(this::listWal);
    private final ReadOnce<ExpiredWal> expiredWal = new ReadOnce<>(this::readExpiredWal);
    private final ReadOnce<TimelineMarks> marks = new ReadOnce<>(this::readMarks);
    private final ReadOnce<List<Timeline>> timelines = new ReadOnce<>(this::countTimelines);
    private final ReadOnce<StoredBackups> labels = new ReadOnce<>(this::listBackups);
    private final ReadOnce<RemovalMarks> removals = new ReadOnce<>(() -> RemovalMarks.of(objects(), system()));
    private final ReadOnce<SortedMap<BackupLabel, Removal>> manifests =
            new ReadOnce<>(() -> labels.get().readRemovals(removals.get()));
    private final ReadOnce<BackupHeads> packs =
            new ReadOnce<>(() -> labels.get().readHeads(objects(), BackupHeads.Depth.PACKS));
    private final ReadOnce<BackupHeads> heads = new ReadOnce<>(
            () -> packs.value != null ? packs.value : labels.get().readHeads(objects(), BackupHeads.Depth.HEADERS));
    private final ReadOnce<List<Backup>> backups =
            new ReadOnce<>(() -> labels.get().readBackups(removals.get(), heads()));
    private final ReadOnce<StoredRivals> rivals = new ReadOnce<>(this::listRivals);
    private final ReadOnce<List<RivalWal>> rivalWal = new ReadOnce<>(this::readRivalWal);

    private final ReadOnce<Map<BackupLabel, BackupHeads.Totals>> totals =
            new ReadOnce<>(() -> heads().totals(objects(), completeLabels()));
    private final ReadOnce<KnownDamage> damage = new ReadOnce<>(this::readDamage);
    private ClusterVerdicts verdicts = new ClusterVerdicts();

    public Inventory(SealedObjects objects, SystemIdentifier system) {
        this(objects, system, "system " + system);
    }

    public Inventory(Repository repository, SystemIdentifier system) {
        this(repository.objects(), system, repository.toString());
    }

    private Inventory(SealedObjects objects, SystemIdentifier system, String where) {
        this.objects = objects;
        this.system = system;
        this.where = where;
    }

    /**
     * Lists a whole repository once, and returns an inventory for each system. Afterwards {@link #segments}, {@link #histories},
     * {@link #manifests}, {@link #expiredWal}, {@link #marks} and {@link #recordedDamage} need no request. Backups are opened only if there is damage.
     *
     * @param others gets the names that an inventory does not keep: those of conflicting WAL, and of segments that are stored only
     *     under pg_tde's encryption
     */
    public static List<Inventory> ofListing(
            Flux<StoredObject> listing, SealedObjects objects, BiConsumer<SystemIdentifier, CatalogName> others) {
        SortedMap<SystemIdentifier, Inventory> systems = new TreeMap<>();
        awaitDone(listing.doOnNext(object -> ObjectNames.parse(object.name())
                .ifPresent(name -> Systems.system(object.name())
                        .ifPresent(system -> systems.computeIfAbsent(system, any -> empty(objects, system))
                                .add(name, object, others)))));
        for (Inventory inventory : systems.values()) {
            inventory.wal.get().countStreamed(new StreamedSegments(objects, inventory.system), inventory::segmentSize);
            awaitDone(together(
                    sequential(inventory::expiredWal), sequential(inventory::marks), sequential(inventory::manifests)));
            inventory.recordedDamage();
        }
        return List.copyOf(systems.values());
    }

    /** Does the same for a caller that needs no other names. */
    public static List<Inventory> all(Repository repository) {
        return ofListing(repository.store().list(""), repository.objects(), (system, name) -> {});
    }

    private static Inventory empty(SealedObjects objects, SystemIdentifier system) {
        Inventory inventory = new Inventory(objects, system);
        inventory.wal.value = new StoredWal();
        inventory.labels.value = new StoredBackups(system);
        inventory.marks.value = TimelineMarks.NONE;
        inventory.damage.value = KnownDamage.NONE;
        return inventory;
    }

    private void add(CatalogName name, StoredObject object, BiConsumer<SystemIdentifier, CatalogName> others) {
        wal.get().add(name, object);
        labels.get().add(name, object);
        requireFew(Math.max(wal.get().timelineCount(), labels.get().count()));
        if (name instanceof TimelineMark) {
            // Only a system that has marks is asked for them.
            marks.value = null;
        } else if (name instanceof ProofName.OfDamage) {
            damage.value = null;
        } else if (name.original() instanceof CatalogName.Rival
                || name.original() instanceof CatalogName.AsFound found
                        && !normalSegments().contains(found.segment())) {
            others.accept(system, name);
        }
    }

    /** Returns an inventory that knows what this one has read, and reads the rest from a repository that was opened again. */
    public Inventory through(SealedObjects other) {
        Inventory same = new Inventory(other, system, where);
        same.size.value = size.value;
        same.wal.value = wal.value;
        same.expiredWal.value = expiredWal.value;
        same.marks.value = marks.value;
        same.labels.value = labels.value;
        same.manifests.value = manifests.value;
        same.packs.value = packs.value;
        same.heads.value = heads.value;
        same.backups.value = backups.value;
        same.damage.value = damage.value;
        same.verdicts = verdicts;
        same.rivals.value = rivals.value;
        same.rivalWal.value = rivalWal.value;
        return same;
    }

    /** Does the same, with the segments of a later listing added, and with its streamed pieces in place of the earlier ones. */
    public Inventory through(
            SealedObjects other,
            SegmentRuns archived,
            SegmentRuns mayBePartial,
            StreamedWal streamed,
            WalSegmentSize segmentSize) {
        Inventory later = through(other);
        later.wal.value = wal.get().with(archived.names(segmentSize), mayBePartial.names(segmentSize), streamed);
        return later;
    }

    public SealedObjects objects() {
        return objects;
    }

    public SystemIdentifier system() {
        return system;
    }

    /** Returns the size that the first segments state; null if there are none, or they cannot be read. */
    public @Nullable WalSegmentSize segmentSize() {
        return size.get().orElse(null);
    }

    private Optional<WalSegmentSize> readSegmentSize() {
        return StoredWal.readSegmentSize(objects, system);
    }

    /** Returns the segments that are stored in any form. A caller that wants to change them makes a copy. */
    public SegmentRuns segments() {
        return wal.get().all;
    }

    /** Does the same without the segments that are stored only under pg_tde's encryption. */
    public SegmentRuns normalSegments() {
        return wal.get().normal;
    }

    /** Returns the segments to which any object belongs, also a partial segment or a backup history file. */
    public SegmentRuns namedSegments() {
        return wal.get().named;
    }

    /** Returns the segments that may be archived only as {@code .partial} files. */
    public SegmentRuns mayBePartial() {
        return wal.get().mayBePartial;
    }

    /** Returns the decrypted {@code .partial} files of which neither their own timeline nor a later one has a complete segment. */
    public List<CatalogName> lastPartials() {
        return wal.get().lastPartials();
    }

    private StoredWal listWal() {
        StoredWal listed = new StoredWal();
        // Pieces are deleted after their segment was archived, so in this order no WAL is missed.
        listed.listStreamed(new StreamedSegments(objects, system));
        list(ObjectNames.walPrefix(system), listed::timelineCount, (name, object) -> listed.add(name, object));
        listed.countStreamed(new StreamedSegments(objects, system), this::segmentSize);
        return listed;
    }

    /** Returns what the streamed pieces hold. {@link #segments} has only the segments that they cover completely. */
    public StreamedWal streamed() {
        return wal.get().streamed;
    }

    private void requireFew(int entries) {
        if (entries > MOST_ENTRIES) {
            throw new IntegrityFailed(where + " has more than " + MOST_ENTRIES + " timelines or backups");
        }
    }

    private void list(String prefix, IntSupplier entries, BiConsumer<CatalogName, StoredObject> add) {
        awaitDone(objects.list(prefix)
                .doOnNext(object -> ObjectNames.parse(object.name()).ifPresent(name -> {
                    requireFew(entries.getAsInt());
                    add.accept(name, object);
                })));
    }

    /** Returns the notes of the complete backups that have one. */
    public Map<BackupLabel, String> notes() {
        return heads().notes(objects, completeLabels());
    }

    public Map<BackupLabel, BackupHeads.Totals> totals() {
        return totals.get();
    }

    public long badBlocks(BackupLabel label) {
        return totals().getOrDefault(label, new BackupHeads.Totals(0, 0)).badBlocks();
    }

    private List<BackupLabel> completeLabels() {
        return completeBackups().stream().map(Header::label).toList();
    }

    /** Returns the WAL that was removed on purpose. If a part of it is in the repository, somebody may have brought it back. */
    public ExpiredWal expiredWal() {
        return expiredWal.get();
    }

    private ExpiredWal readExpiredWal() {
        return await(WalLedger.of(objects, system));
    }

    /** Returns what this repository says about abandoned timelines. */
    public TimelineMarks marks() {
        return marks.get();
    }

    private TimelineMarks readMarks() {
        return await(TimelineMarks.of(objects, system));
    }

    /** Returns the numbers and the gaps of each timeline that has objects, ascending. */
    public List<Timeline> timelines() {
        return timelines.get();
    }

    private List<Timeline> countTimelines() {
        WalSegmentSize known = segmentSize();
        ExpiredWal expired = expiredWal();
        return List.copyOf(wal.get().timelines(known, expired));
    }

    /** Returns the newest segment of all timelines; null if there is no WAL. */
    public @Nullable WalSegmentName lastSegment() {
        NavigableSet<TimelineId> all = segments().timelines();
        return all.isEmpty()
                ? null
                : segments().extent(all.last()).orElseThrow().last();
    }

    /** Returns the timelines that have a history file. */
    public SortedSet<TimelineId> histories() {
        return Collections.unmodifiableSortedSet(wal.get().histories);
    }

    /**
     * Reads all history files, with each call.
     *
     * @param leftOut is asked in the order of the timelines whether a failure only leaves this file out. Otherwise the failure is thrown
     */
    public Map<TimelineId, StoredHistory> readHistories(BiPredicate<TimelineId, Throwable> leftOut) {
        return wal.get().readHistories(objects, system, leftOut);
    }

    private StoredBackups listBackups() {
        StoredBackups listed = new StoredBackups(system);
        list(ObjectNames.backupPrefix(system), listed::count, listed::add);
        return listed;
    }

    /** Returns headers and captures of all manifests. */
    public BackupHeads heads() {
        return heads.get();
    }

    /** Does the same with their packs. A caller that needs both asks for this first. */
    public BackupHeads headsWithPacks() {
        return packs.get();
    }

    /** Whether nothing is left of the system's backups and WAL, or nothing is stored yet. */
    public boolean isEmpty() {
        return manifests().isEmpty()
                && segments().timelines().isEmpty()
                && streamed().isEmpty();
    }

    /** Returns the backups that have a manifest and were not removed. One that has a tombstone has expired, but is still complete. Opens no manifest. */
    public SortedMap<BackupLabel, Removal> manifests() {
        return manifests.get();
    }

    /** Returns those of {@link #manifests} that have not expired, ascending. */
    public List<BackupLabel> unexpired() {
        return manifests().entrySet().stream()
                .filter(one -> one.getValue().tombstone() == null)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns every label that has objects, ascending, with the state of its backup.  */
    public List<Backup> backups() {
        return backups.get();
    }

    /**
     * Returns the backups whose manifests can be read and that are not being removed, so that an incremental backup may build on them. The newest is
     * first, by timeline and WAL position, because clocks may be wrong.
     */
    public List<Header> keptBackups() {
        return backups().stream()
                .filter(Backup::isKept)
                .map(backup -> requireNonNull(backup.header()))
                .sorted(Comparator.comparing(Header::timeline)
                        .thenComparing(header -> header.start().lsn())
                        .thenComparing(Header::label)
                        .reversed())
                .toList();
    }

    /** Returns {@link #keptBackups} sooner: it reads the marks while it reads the manifests. */
    public List<Header> readKeptBackups() {
        labels.get();
        awaitDone(together(sequential(removals::get), sequential(this::heads)));
        return keptBackups();
    }

    /** Returns whether the backups hold a whole cluster. */
    public WholeBackups whole() {
        return new WholeBackups(this, verdicts);
    }

    /** Returns the recorded damage, and the backups that {@link WholeBackups#incomplete} knows. */
    public KnownDamage damage() {
        return recordedDamage().and(whole().incomplete(), unexpired()::contains);
    }

    /** Returns the damage that the repository remembers, as far as it matters. */
    public KnownDamage recordedDamage() {
        return damage.get();
    }

    /** Makes {@link #damage()} ask the store again, because a reader may have found more since the listing. */
    public void forgetDamage() {
        damage.value = null;
    }

    private KnownDamage readDamage() {
        return damage(await(new DamageRecords(objects, system).current()));
    }

    /** Returns what other findings than the remembered ones would mean. */
    public KnownDamage damage(Collection<Damage> found) {
        return DamageReach.of(objects, this, found);
    }

    /** Returns the number of files that came with other content than the stored ones. */
    public long rivals() {
        return rivals.get().files();
    }

    private StoredRivals listRivals() {
        StoredRivals listed = new StoredRivals();
        awaitDone(objects.names(ObjectNames.rivalPrefix(system)).doOnNext(listed::add));
        return listed;
    }

    /** Returns the WAL segments among those files, by timeline. */
    public List<RivalWal> rivalWal() {
        return rivalWal.get();
    }

    private List<RivalWal> readRivalWal() {
        return List.copyOf(rivals.get().read(objects, system, normalSegments()));
    }

    /** Adds at most so many directories of WAL to the index, and returns how many it has added. */
    public int indexWal(int most) {
        WalSegmentSize known = segmentSize();
        return known == null
                ? 0
                : new IndexKeeper(log(known)).update(normalSegments().spans(known), most);
    }

    /** Returns a new log of the listed WAL. */
    public ArchivedLog log(WalSegmentSize segmentSize) {
        return log(new StoredSegments(objects, system).withUnfinished(segmentSize), segmentSize);
    }

    /** Does the same with another reader of the segments. */
    public ArchivedLog log(StoredSegments reader, WalSegmentSize segmentSize) {
        return new ArchivedLog(
                objects,
                reader,
                segmentSize,
                new ListedWal(segments(), mayBePartial(), streamed(), wal.get().versions));
    }

    /** Returns the complete backups, also those that have expired and are not deleted yet. */
    public List<Header> completeBackups() {
        return backups().stream()
                .filter(backup -> backup.state() == RootInfo.State.COMPLETE)
                .map(backup -> requireNonNull(backup.header()))
                .toList();
    }
}
