package io.tidemark.pipeline.restore.history;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.CryptoException;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.keys.tde.CaptureReader;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalEnd;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.postgres.wal.WalReader;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import io.tidemark.pipeline.repository.stage.SegmentRecords;
import io.tidemark.pipeline.repository.stage.WrittenEnd;
import io.tidemark.pipeline.restore.directory.TargetDirectory;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.OldCluster;
import io.tidemark.pipeline.restore.request.RestoreSource;
import io.tidemark.pipeline.restore.unarchived.KeptWal;
import io.tidemark.pipeline.restore.unarchived.LastUses;
import io.tidemark.pipeline.restore.unarchived.OldKeys;
import io.tidemark.pipeline.restore.unarchived.UnarchivedWal;
import io.tidemark.pipeline.restore.unarchived.WalFiles;
import io.tidemark.pipeline.restore.unarchived.WalListing;
import io.tidemark.pipeline.restore.unarchived.WalSource;
import io.tidemark.sinks.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;

/**
 * Compares all WAL on this host with one repository: that of the cluster which a restore replaces, that which earlier restores have
 * kept, and that which the user has named. Changes nothing. One use.
 */
public final class WalSurvey {
    private final Destination destination;
    private final RestoreSource repository;
    private final Restorable stored;
    private final Header backup;
    private final WalSegmentSize size;
    private final Map<TimelineId, StoredHistory> known;
    private final OldKeys keys;

    private final UnarchivedWal found;
    private boolean first = true;

    /**
     * @param backup the newest backup of the cluster
     * @param histories the timelines that the repository knows
     */
    public WalSurvey(
            Destination destination,
            RestoreSource repository,
            Restorable stored,
            Header backup,
            Map<TimelineId, StoredHistory> histories,
            OldKeys keys,
            Scheduler files) {
        this.keys = keys;
        this.destination = destination;
        this.repository = repository;
        this.stored = stored;
        this.backup = backup;
        this.size = backup.cluster().segmentSize();
        this.known = new HashMap<>(histories);

        this.found = new UnarchivedWal(size, files);
    }

    /** Fails with {@link RefusedForSafety} if the old cluster and the repository have different WAL under one name. */
    public UnarchivedWal run() {
        // The WAL of another cluster says nothing about this repository.
        if (destination.becomes() != null
                || (destination.onto() == Destination.Onto.NOTHING
                        && destination.old().walFrom() == null)) {
            return found;
        }
        CaptureReader captures = new CaptureReader(repository.objects(), stored.system());
        List<Unproven> unproven = new ArrayList<>();
        try {
            for (WalSource source : WalSource.of(destination, TargetDirectory.resolved(destination.directory()))) {
                try {
                    unproven.addAll(
                            add(WalListing.of(source, backup.cluster(), keys.of(source, backup.cluster(), captures))));
                } catch (IOException e) {
                    if (!isLeftAlone(source)) {
                        throw e;
                    }
                }
            }
            LastUses.addTo(found);
        } catch (IOException e) {
            throw new RefusedForSafety(
                    "cannot look at the WAL of the old cluster: " + SystemWords.of(e),
                    "--in-place " + OldCluster.Consent.WITHOUT_OLD_WAL
                            + " restores what the repository has, and leaves that WAL alone",
                    e);
        }
        unproven.forEach(this::compare);
        return found;
    }

    /**
     * The last segment of a timeline that the repository has by name, although PostgreSQL has not marked it as archived.
     *
     * @param last the last record that begins in it
     */
    private record Unproven(WalListing listing, WalSegmentName segment, Fingerprint last) {}

    /** Tells a record from the one that another history has at the same position. */
    private record Fingerprint(Lsn start, Lsn previous, int length, long xid, int mainData) {
        static Fingerprint of(WalRecord record) {
            return new Fingerprint(
                    record.start().lsn(),
                    record.previous(),
                    record.totalLength(),
                    record.xid(),
                    record.mainData().hashCode());
        }
    }

    /** A failing disk must not stop a restore that neither replays nor removes what is on it. */
    private boolean isLeftAlone(WalSource source) {
        return source.age() == WalSource.Age.EARLIER
                || (destination.onto() == Destination.Onto.RENAMED_CLUSTER && !destination.mayReplayOldClustersWal());
    }

    private List<Unproven> add(WalListing listing) throws IOException {
        WalSource source = listing.source();
        requireNamedWal(listing);
        found.add(source, listing.keys());
        if (listing.isOfOtherSystem()) {
            listing.unreadable().values().forEach(file -> keep(listing, file));
            return List.of();
        }
        Set<TimelineId> foreign = addHistories(listing);
        addSegments(listing, foreign);
        if (source.age() == WalSource.Age.PRESENT) {
            found.seen().putAll(KeptWal.changesIn(source.directory()));
        }
        return source.age() == WalSource.Age.EARLIER || source.isOfCopy() ? List.of() : unproven(listing, foreign);
    }

    /** The directory that the user has named comes first. */
    private void requireNamedWal(WalListing listing) {
        Path named = destination.old().walFrom();
        boolean isEmpty = listing.segments().isEmpty()
                && listing.partials().isEmpty()
                && listing.unreadable().isEmpty();
        if (named != null
                && first
                && (listing.isOfOtherSystem() || (isEmpty && listing.source().cluster() == null))) {
            throw new RefusedForSafety(
                    "--wal-from '" + named + "' has no WAL of the cluster with the system identifier "
                            + stored.system(),
                    "name the old cluster's pg_wal; is its disk mounted?");
        }
        first = false;
        // Encrypted WAL does not say whose it is. That none of our keys fits shows that it is not ours.
        if (listing.source().cluster() == null
                && listing.source().age() == WalSource.Age.PRESENT
                && destination.mayReplayOldClustersWal()
                && listing.keys().lack() == null
                && listing.segments().isEmpty()
                && listing.partials().isEmpty()
                && !listing.unreadable().isEmpty()
                && !listing.isOfOtherSystem()) {
            throw new RefusedForSafety(
                    "no WAL file in '" + listing.source().directory()
                            + "' can be read: it is another cluster's, or damaged, or"
                            + " encrypted with a key of pg_tde that the repository does not have",
                    "name the right directory, or put the old cluster's pg_tde directory into it. "
                            + OldCluster.Consent.WITHOUT_OLD_WAL + " restores what the repository has");
        }
    }

    /** Returns the timelines of this directory that are not those of the cluster, although they may have the same numbers. */
    private Set<TimelineId> addHistories(WalListing listing) throws IOException {
        WalSource source = listing.source();
        Set<TimelineId> foreign = new HashSet<>();
        for (Map.Entry<TimelineId, Path> file : listing.histories().entrySet()) {
            TimelineId timeline = file.getKey();
            StoredHistory own = WalFiles.history(timeline, file.getValue());
            StoredHistory other = known.get(timeline);
            if (other != null && (own == null || own.history().equals(other.history()))) {
                if (found.timelines().containsKey(timeline)) {
                    keep(listing, file.getValue());
                }
                continue;
            }
            keep(listing, file.getValue());
            if (own == null) {
                // If the timeline has segments, the plan misses its history file and says so.
                continue;
            }
            if (other != null && source.age() != WalSource.Age.EARLIER && !source.isOfCopy()) {
                conflict(file.getValue(), "two servers were promoted and gave their timelines the same number");
            }
            if (other != null || source.isOfCopy() || isSuperseded(source, own, foreign)) {
                foreign.add(timeline);
            } else if (destination.mayReplayOldClustersWal()) {
                known.put(timeline, own);
                found.timelines().put(timeline, own);
                found.companions().put(new WalFileName.History(timeline), file.getValue());
            }
        }
        return foreign;
    }

    /** A timeline that only an earlier cluster had does not count if production has begun another one since. */
    private boolean isSuperseded(WalSource source, StoredHistory own, Set<TimelineId> foreign) {
        Instant begun = requireNonNull(own.begun());
        return own.history().ancestors().stream().anyMatch(ancestor -> foreign.contains(ancestor.timeline()))
                || (source.age() != WalSource.Age.PRESENT
                        && known.values().stream()
                                .filter(other -> own.history()
                                        .endOf(other.history().timeline())
                                        .isEmpty())
                                .anyMatch(other ->
                                        other.begun() != null && other.begun().isAfter(begun)));
    }

    private void addSegments(WalListing listing, Set<TimelineId> foreign) throws IOException {
        Predicate<WalSegmentName> lacking = segment -> foreign.contains(segment.timeline()) || !isStored(segment);
        Set<WalSegmentName> streamed = streamedFurther(listing);
        Predicate<WalSegmentName> usable = segment -> destination.mayReplayOldClustersWal()
                && !streamed.contains(segment)
                && !foreign.contains(segment.timeline());
        listing.segments().forEach((segment, file) -> {
            if (lacking.test(segment)) {
                keep(listing, file);
                if (usable.test(segment)) {
                    found.segments().putIfAbsent(segment, file);
                }
            }
        });
        listing.partials().forEach((segment, file) -> {
            keep(listing, file);
            if (usable.test(segment) && isLeftInside(segment)) {
                found.companions().putIfAbsent(new WalFileName.Partial(segment), file);
            } else if (usable.test(segment) && lacking.test(segment)) {
                // pg_receivewal gives this name to the segment that it is writing.
                found.segments().putIfAbsent(segment, file);
            }
        });
        listing.unreadable().forEach((segment, file) -> {
            if (lacking.test(segment) && !listing.source().isUnfinished()) {
                keep(listing, file);
                // WAL that an earlier restore has kept is sound, and needed, if only its key is missing.
                if (usable.test(segment)
                        && (listing.source().age() != WalSource.Age.EARLIER
                                || listing.keys().lack() != null)) {
                    found.unreadable().putIfAbsent(segment, file);
                }
            }
        });
    }

    /** Returns the segments of which the repository's streamed pieces have more than the file here, as after a standby has lagged. */
    private Set<WalSegmentName> streamedFurther(WalListing listing) throws IOException {

        Set<WalSegmentName> further = new HashSet<>(listing.unreadable().keySet());
        further.removeIf(segment -> !stored.isStreamed(segment, segment.end(size), size));
        Map<WalSegmentName, Path> files = new HashMap<>(listing.partials());
        files.putAll(listing.segments());
        for (Map.Entry<WalSegmentName, Path> file : files.entrySet()) {
            WalSegmentName segment = file.getKey();
            if (stored.isStreamed(segment, segment.start(size).plus(1), size)
                    && !isStored(segment)
                    && !isLeftInside(segment)) {
                WalEnd own = found.reader()
                        .read(
                                segment,
                                List.of(file.getValue()),
                                TimelineHistory.assumed(segment.timeline()),
                                record -> {});
                if (own.kind() != WalEnd.Kind.INPUT
                        && stored.isStreamed(segment, WrittenEnd.of(own).plus(1), size)) {
                    further.add(segment);
                }
            }
        }
        return further;
    }

    private void keep(WalListing listing, Path file) {
        if (listing.source().age() == WalSource.Age.PRESENT) {
            found.onlyHere().add(file);
        }
    }

    /** WAL that has expired is not needed any more either. */
    private boolean isStored(WalSegmentName segment) {
        return stored.wal().contains(segment) || stored.expiredWal().isRemoved(segment);
    }

    /** Returns whether another timeline branches off within a segment. That one's first segment has a copy of the part before. */
    private boolean isLeftInside(WalSegmentName segment) {
        return known.values().stream()
                .flatMap(one -> one.history().endOf(segment.timeline()).stream())
                .anyMatch(end -> !end.isBefore(segment.start(size)) && end.isBefore(segment.end(size)));
    }

    private List<Unproven> unproven(WalListing listing, Set<TimelineId> foreign) throws IOException {
        Map<TimelineId, WalSegmentName> last = new HashMap<>();
        listing.segments().forEach((segment, file) -> {
            if (!foreign.contains(segment.timeline()) && isStored(segment) && !listing.isArchived(file)) {
                last.put(segment.timeline(), segment);
            }
        });
        List<Unproven> unproven = new ArrayList<>();
        for (WalSegmentName segment : last.values()) {
            AtomicReference<@Nullable Fingerprint> record = new AtomicReference<>();
            found.reader()
                    .read(
                            segment,
                            List.of(requireNonNull(listing.segments().get(segment))),
                            TimelineHistory.assumed(segment.timeline()),
                            one -> record.set(Fingerprint.of(one)));
            Fingerprint print = record.get();
            // If the repository has both contents, the plan asks for the branch.
            if (print != null && !stored.rivalSegments().contains(segment)) {
                unproven.add(new Unproven(listing, segment, print));
            }
        }
        return unproven;
    }

    /** A server that was set back, as by a snapshot, writes other WAL under names that are archived already. */
    private void compare(Unproven one) {
        Set<Boolean> matches = new HashSet<>();
        try {
            awaitDone(new SegmentRecords(
                            one.segment(),
                            size,
                            TimelineHistory.assumed(one.segment().timeline()),
                            WalReader.MAIN_DATA_BYTES)
                    .read(
                            WalView.archived(repository.objects(), stored.system())
                                    .content(one.segment(), size),
                            record -> matches.add(Fingerprint.of(record).equals(one.last()))));
        } catch (StoreException | TidemarkException | CryptoException unreadable) {
            // Other checks report a segment that the repository cannot deliver.
            return;
        }
        if (matches.equals(Set.of(false))) {
            WalListing listing = one.listing();
            listing.segments().values().stream()
                    .filter(file -> !listing.isArchived(file))
                    .forEach(file -> keep(listing, file));
            conflict(
                    requireNonNull(listing.segments().get(one.segment())),
                    "the server was set back, or two servers wrote the same timeline");
        }
    }

    private void conflict(Path file, String cause) {
        if (destination.mayReplayOldClustersWal()) {
            throw new RefusedForSafety(
                    "'" + file + "' differs from the file of this name in repository \"" + repository.name() + "\": "
                            + cause + ", so the old cluster has commits that do not continue the archive",
                    "to keep these commits, start the old server and save its data. "
                            + OldCluster.Consent.WITHOUT_OLD_WAL + " restores what the repository has");
        }
    }
}
