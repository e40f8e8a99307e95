package io.tidemark.pipeline.maintenance.verify;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.damage.Damage;
import io.tidemark.pipeline.repository.catalog.damage.DamageRecords;
import io.tidemark.pipeline.repository.catalog.damage.NeededWal;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.ProofName;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.spans.SegmentRuns;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.timeline.Timelines;
import io.tidemark.pipeline.repository.catalog.timeline.WalReach;
import io.tidemark.sinks.ObjectName;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds objects of one system that should be there and are not. It reads no content. */
record MissingObjects(Repository repository, Inventory system, Instant now) {
    /** A backup without a manifest was once complete if it has left a mark, or if another backup has built on it. */
    List<Damage> manifests() {
        Set<BackupLabel> parents = system.backups().stream()
                .map(RootInfo.Backup::header)
                .filter(Objects::nonNull)
                .map(Header::parent)
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
        return system.backups().stream()
                .filter(backup -> backup.state() == RootInfo.State.UNFINISHED)
                .filter(backup -> parents.contains(backup.label()) && !backup.onlyLendsPacks()
                        || has(new ProofName.Published(system.system(), backup.label())))
                .map(RootInfo.Backup::label)
                .map(label -> new CatalogName.Manifest(system.system(), label))
                // The backup may have ended since the listing.
                .filter(manifest -> !has(manifest))
                .map(manifest -> Damage.missing(manifest, now))
                .toList();
    }

    private boolean has(CatalogName name) {
        return await(repository.objects().names(name.objectName().value()).hasElements());
    }

    List<Damage> histories(NeededWal needed) {
        return system.segments().timelines().stream()
                .filter(timeline -> needed.has(timeline)
                        && !system.histories().contains(timeline)
                        && !system.marks().abandoned().contains(timeline))
                .map(timeline -> new CatalogName.History(system.system(), timeline))
                .filter(history -> !has(history))
                .map(history -> Damage.missing(history, now))
                .toList();
    }

    /**
     * Returns the gaps after a backup, the WAL that backups need themselves, and WAL that an earlier run has read.
     *
     * @param verified names that an earlier run has verified
     */
    List<Damage> wal(NeededWal needed, WalSegmentSize size, Set<String> verified) {
        List<LogSpan> expected = new ArrayList<>();
        SegmentRuns names = system.segments().copy();
        names.leaveOut(size);
        Timelines listed = new Timelines(
                system.readHistories((timeline, why) -> Unreadable.isAboutOneObject(why)), names, List.of(), size);
        for (TimelineId timeline : listed.wal().timelines()) {
            TimelinePath path = listed.path(timeline).orElseGet(() -> TimelinePath.of(TimelineHistory.none(timeline)));
            system.keptBackups().stream()
                    .filter(path::contains)
                    .map(backup -> backup.stop().lsn())
                    .min(Comparator.naturalOrder())
                    .ifPresent(from -> expected.addAll(WalReach.allGaps(path, from, size, listed.wal())));
        }
        needed.backups().stream()
                .filter(backup -> backup.origin() != BackupOrigin.STOPPED)
                .forEach(backup -> ownWal(backup, size).ifPresent(expected::add));
        for (String name : verified) {
            ObjectNames.parse(ObjectName.of(name))
                    .map(CatalogName::walSegment)
                    .filter(last -> last.fits(size) && !system.segments().contains(last))
                    .ifPresent(last -> {
                        WalSegmentName stored = system.segments()
                                .extent(last.timeline())
                                .map(LogSpan::last)
                                .filter(end -> end.fits(size) && end.compareTo(last) < 0)
                                .orElse(null);
                        expected.add(new LogSpan(stored == null ? last : stored.next(size), last));
                    });
        }
        SegmentRuns missing = SegmentRuns.of(LogSpan.names(expected, size)
                .filter(segment -> needed.has(segment) && !system.segments().contains(segment)));
        return missing.spans(size).stream()
                .map(this::gap)
                .filter(gap -> !hasSegment(gap))
                .toList();
    }

    /** The segment may have been archived since the listing. */
    private boolean hasSegment(Damage gap) {
        return await(new DamageRecords(repository.objects(), system.system()).forms(gap.object())) > 0;
    }

    /** If the timeline was left in the backup's last segment, a later timeline has that segment. */
    private Optional<LogSpan> ownWal(Header backup, WalSegmentSize size) {
        WalSegmentName first = WalSegmentName.of(backup.timeline(), backup.redo(), size);
        WalSegmentName last =
                WalSegmentName.of(backup.timeline(), backup.archivedUntil().plus(-1), size);
        while (first.compareTo(last) <= 0 && isOnALaterTimeline(last)) {
            last = last.previous(size);
        }
        return first.compareTo(last) <= 0 ? Optional.of(new LogSpan(first, last)) : Optional.empty();
    }

    private boolean isOnALaterTimeline(WalSegmentName segment) {
        return system.segments().timelines().tailSet(segment.timeline(), /* inclusive= */ false).stream()
                .anyMatch(later -> system.segments().contains(segment.withTimeline(later)));
    }

    private Damage gap(LogSpan span) {
        String what =
                span.first().equals(span.last()) ? "WAL " + span.first() : "WAL " + span.first() + " to " + span.last();
        return Damage.of(
                        new CatalogName.Segment(system.system(), span.first()),
                        Damage.Kind.MISSING,
                        what + " is missing",
                        now)
                .withSegments(List.of(span));
    }
}
