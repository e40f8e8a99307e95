package io.tidemark.pipeline.repository.catalog.holdings;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.sequential;
import static io.tidemark.pipeline.base.control.Together.together;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.Systems;
import io.tidemark.pipeline.repository.catalog.branch.Conflict;
import io.tidemark.pipeline.repository.catalog.cluster.ClusterVerdicts;
import io.tidemark.pipeline.repository.catalog.damage.Damage;
import io.tidemark.pipeline.repository.catalog.damage.DamageRecords;
import io.tidemark.pipeline.repository.catalog.damage.KnownDamage;
import io.tidemark.pipeline.repository.catalog.expiry.ExpiredWal;
import io.tidemark.pipeline.repository.catalog.expiry.RemovalMarks.Removal;
import io.tidemark.pipeline.repository.catalog.heads.BackupHeads;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.RivalWal;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.Timeline;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.BranchName;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.ProofName;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.layout.TimelineMark;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.log.IndexKeeper;
import io.tidemark.pipeline.repository.catalog.log.ListedWal;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.segments.StoredSegments;
import io.tidemark.pipeline.repository.catalog.spans.SegmentRuns;
import io.tidemark.pipeline.repository.catalog.spans.StreamedWal;
import io.tidemark.sinks.StoredObject;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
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
    private final SealedObjects objects;
    private final SystemIdentifier system;
    private final BoundedListing listing;
    private final WalHoldings wal;
    private final BackupHoldings backups;
    private final ReadOnce<TimelineMarks> marks = new ReadOnce<>(this::readMarks);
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
        this.listing = new BoundedListing(objects, where);
        this.wal = new WalHoldings(objects, system, listing);
        this.backups = new BackupHoldings(objects, system, listing);
    }

    /**
     * Lists a whole repository once, and returns an inventory for each system. Afterwards {@link #segments}, {@link #histories},
     * {@link #manifests}, {@link #expiredWal}, {@link #marks} and {@link #recordedDamage} need no request. Backups are opened only if there is damage.
     *
     * @param others gets the names that an inventory does not keep: those of segments that are stored only under pg_tde's encryption
     */
    public static List<Inventory> ofListing(
            Flux<StoredObject> listing, SealedObjects objects, BiConsumer<SystemIdentifier, CatalogName> others) {
        SortedMap<SystemIdentifier, Inventory> systems = new TreeMap<>();
        awaitDone(listing.doOnNext(object -> ObjectNames.parse(object.name())
                .ifPresent(name -> Systems.system(object.name())
                        .ifPresent(system -> systems.computeIfAbsent(system, any -> empty(objects, system))
                                .add(name, object, others)))));
        for (Inventory inventory : systems.values()) {
            inventory.wal.countStreamed();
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
        inventory.wal.beginListing();
        inventory.backups.beginListing();
        inventory.marks.value = TimelineMarks.NONE;
        inventory.damage.value = KnownDamage.NONE;
        return inventory;
    }

    private void add(CatalogName name, StoredObject object, BiConsumer<SystemIdentifier, CatalogName> others) {
        wal.listed().add(name, object);
        backups.listed().add(name, object);
        listing.requireFew(
                Math.max(wal.listed().timelineCount(), backups.listed().count()));
        if (name instanceof TimelineMark) {
            // Only a system that has marks is asked for them.
            marks.value = null;
        } else if (name instanceof ProofName.OfDamage) {
            damage.value = null;
        } else if (name.original() instanceof CatalogName.Rival) {
            wal.rivals().add(object.name());
        } else if (name.original() instanceof CatalogName.AsFound found
                && !normalSegments().contains(found.segment())) {
            others.accept(system, name);
        }
    }

    /** Returns an inventory that knows what this one has read, and reads the rest from a repository that was opened again. */
    public Inventory through(SealedObjects other) {
        Inventory same = new Inventory(other, system, listing.where());
        same.wal.takeOver(wal);
        same.backups.takeOver(backups);
        same.marks.value = marks.value;
        same.damage.value = damage.value;
        same.verdicts = verdicts;
        return same;
    }

    /** Does the same, with the segments of a later listing added, and with its streamed pieces in place of the earlier ones. */
    public Inventory through(SealedObjects other, ListedWal listed, WalSegmentSize segmentSize) {
        Inventory later = through(other);
        later.wal.replace(wal.listed().with(listed, segmentSize));
        return later;
    }

    /** Returns an inventory that knows only the WAL of a short listing. */
    public static Inventory of(ArchivedLog log, ListedWal listed) {
        Inventory some = new Inventory(log.objects(), log.system());
        some.wal.replace(new StoredWal().with(listed, log.segmentSize()));
        return some;
    }

    public SealedObjects objects() {
        return objects;
    }

    public SystemIdentifier system() {
        return system;
    }

    /** Returns the size that the first segments state; null if there are none, or they cannot be read. */
    public @Nullable WalSegmentSize segmentSize() {
        return wal.segmentSize();
    }

    /** Returns the segments that are stored in any form. A caller that wants to change them makes a copy. */
    public SegmentRuns segments() {
        return wal.listed().all;
    }

    /** Does the same without the segments that are stored only under pg_tde's encryption. */
    public SegmentRuns normalSegments() {
        return wal.listed().normal;
    }

    /** Returns the segments to which any object belongs, also a partial segment or a backup history file. */
    public SegmentRuns namedSegments() {
        return wal.listed().named;
    }

    /** Returns the segments that may be archived only as {@code .partial} files. */
    public SegmentRuns mayBePartial() {
        return wal.listed().mayBePartial;
    }

    /** Returns the decrypted {@code .partial} files of which neither their own timeline nor a later one has a complete segment. */
    public List<CatalogName> lastPartials() {
        return wal.listed().lastPartials();
    }

    /** Returns what the streamed pieces hold. {@link #segments} has only the segments that they cover completely. */
    public StreamedWal streamed() {
        return wal.listed().streamed;
    }

    /** Returns the notes of the complete backups that have one. */
    public Map<BackupLabel, String> notes() {
        return backups.notes();
    }

    public Map<BackupLabel, BackupHeads.Totals> totals() {
        return backups.totals();
    }

    public long badBlocks(BackupLabel label) {
        return totals().getOrDefault(label, new BackupHeads.Totals(0, 0)).badBlocks();
    }

    /** Returns the WAL that was removed on purpose. If a part of it is in the repository, somebody may have brought it back. */
    public ExpiredWal expiredWal() {
        return wal.expired();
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
        return wal.timelines();
    }

    /** Returns the newest segment of all timelines; null if there is no WAL. */
    public @Nullable WalSegmentName lastSegment() {
        NavigableSet<TimelineId> all = segments().timelines();
        return all.isEmpty()
                ? null
                : segments().extent(all.last()).orElseThrow().last();
    }

    /** Whether no WAL has arrived in any form since another inventory was read. */
    public boolean endsAs(Inventory earlier) {
        return Objects.equals(lastSegment(), earlier.lastSegment())
                && histories().equals(earlier.histories())
                && streamed().end().equals(earlier.streamed().end())
                && rivals() == earlier.rivals();
    }

    /** Returns the timelines that have a history file. */
    public SortedSet<TimelineId> histories() {
        return Collections.unmodifiableSortedSet(wal.listed().histories);
    }

    /**
     * Reads all history files, with each call.
     *
     * @param leftOut is asked in the order of the timelines whether a failure only leaves this file out. Otherwise the failure is thrown
     */
    public Map<TimelineId, StoredHistory> readHistories(BiPredicate<TimelineId, Throwable> leftOut) {
        return wal.listed().readHistories(objects, system, leftOut);
    }

    /** Returns headers and captures of all manifests. */
    public BackupHeads heads() {
        return backups.heads();
    }

    /** Does the same with their packs. A caller that needs both asks for this first. */
    public BackupHeads headsWithPacks() {
        return backups.headsWithPacks();
    }

    /** Whether nothing is left of the system's backups and WAL, or nothing is stored yet. */
    public boolean isEmpty() {
        return manifests().isEmpty()
                && segments().timelines().isEmpty()
                && streamed().isEmpty();
    }

    /** Returns the backups that have a manifest and were not removed. One that has a tombstone has expired, but is still complete. Opens no manifest. */
    public SortedMap<BackupLabel, Removal> manifests() {
        return backups.manifests();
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
        return backups.all();
    }

    /**
     * Returns the backups whose manifests can be read and that are not being removed, so that an incremental backup may build on them. The newest is
     * first, by timeline and WAL position, because clocks may be wrong.
     */
    public List<Header> keptBackups() {
        return backups.kept();
    }

    /** Returns {@link #keptBackups} sooner: it reads the marks while it reads the manifests. */
    public List<Header> readKeptBackups() {
        backups.readHeadsAndMarks();
        return keptBackups();
    }

    /** Returns whether the backups hold a whole cluster. */
    public WholeBackups whole() {
        return new WholeBackups(this, verdicts);
    }

    /** Returns the recorded damage, and the backups that {@link WholeBackups#incomplete} knows. A later call may know more of them. */
    public KnownDamage damage() {
        return recordedDamage().and(whole().incomplete(), whole()::matters);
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
        return wal.rivals().files();
    }

    /** Conflicting WAL that has arrived during a long listing must keep an expiry from deleting. */
    long listRivalsAgain() {
        wal.listRivalsAgain();
        return rivals();
    }

    /** Returns the segments and history files among them, in the order of their names. */
    public List<CatalogName.Rival> rivalFiles() {
        return wal.rivals().all();
    }

    /** Returns the conflicts that these marks leave, by timeline. It reads with each call. */
    public List<Conflict> conflicts(TimelineMarks decisions) {
        return rivalFiles().isEmpty() && decisions.branches().isEmpty()
                ? List.of()
                : new ConflictSearch(this, decisions).all();
    }

    /** Returns the full name of a branch that a person has typed; empty if no WAL file has that content. */
    public Optional<BranchName> branch(BranchName typed) {
        return new ConflictSearch(this, TimelineMarks.NONE).resolve(typed);
    }

    /** Returns who has archived the conflicting segments and the stored ones, by timeline. */
    public List<RivalWal> rivalWal() {
        return wal.rivalWal();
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
                new ListedWal(segments(), mayBePartial(), streamed(), wal.listed().versions));
    }

    /** Returns the complete backups, also those that have expired and are not deleted yet. */
    public List<Header> completeBackups() {
        return backups.complete();
    }
}
