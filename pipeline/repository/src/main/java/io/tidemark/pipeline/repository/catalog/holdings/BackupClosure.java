package io.tidemark.pipeline.repository.catalog.holdings;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.base.control.Await.sequential;
import static io.tidemark.pipeline.base.control.Together.together;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.heads.BackupHeads;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.Timeline;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestReader;
import io.tidemark.pipeline.repository.catalog.pack.PackListing;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Checks that a repository has all objects that a backup refers to: packs with the right lengths, captures, and the WAL from
 * the redo point to the end of the backup. It reads the beginning of the manifest and lists the rest, so its memory grows with
 * the number of packs. It does not read the objects; {@code verify} does that.
 */
public final class BackupClosure {
    private final Repository repository;
    private final Inventory system;
    private final Backup backup;
    private final ObjectStore looked;

    public BackupClosure(Repository repository, Inventory system, Backup backup) {
        this(repository, system, backup, repository.store());
    }

    /**
     * @param repository where the manifest is read
     * @param looked the store that must have everything; it need not have the manifest yet
     */
    public BackupClosure(Repository repository, Inventory system, Backup backup, ObjectStore looked) {
        this.repository = repository;
        this.system = system;
        this.backup = backup;
        this.looked = looked;
    }

    /**
     * Returns the complete backups that seem to lack something, by a few listings for all of them. {@link #missing} then asks the manifest
     * itself.
     */
    public static List<Backup> suspects(Repository repository, Inventory system) {
        BackupHeads heads = system.headsWithPacks();
        List<Backup> complete = system.backups().stream()
                .filter(backup -> backup.state() == RootInfo.State.COMPLETE)
                .toList();
        Set<ManifestLine.Pack> packs = new HashSet<>();
        Map<ObjectName, ManifestLine> captures = new HashMap<>();
        for (Backup backup : complete) {
            packs.addAll(heads.packs(backup.label()));
            heads.captures(backup.label())
                    .forEach(line ->
                            captures.put(ObjectNames.capture(system.system(), line.node(), line.capture()), line));
        }
        if (!captures.isEmpty()) {
            awaitEach(repository.objects().names(ObjectNames.capturePrefix(system.system())), captures::remove);
        }
        Set<ManifestLine> lacking = new HashSet<>(captures.values());
        await(PackListing.lacking(repository.store()::list, system.system(), packs))
                .forEach(fault -> lacking.add(fault.pack()));
        return complete.stream()
                .filter(backup -> !Collections.disjoint(lacking, heads.packs(backup.label()))
                        || !Collections.disjoint(lacking, heads.captures(backup.label()))
                        || !hasOwnWal(system, requireNonNull(backup.header())))
                .toList();
    }

    private static boolean hasOwnWal(Inventory system, Header header) {
        if (header.origin() == BackupOrigin.STOPPED || !header.redo().isBefore(header.archivedUntil())) {
            return true;
        }
        WalSegmentSize size = header.cluster().segmentSize();
        LogSpan own = new LogSpan(
                WalSegmentName.of(header.timeline(), header.redo(), size),
                WalSegmentName.of(header.timeline(), header.archivedUntil().plus(-1), size));
        return system.normalSegments().count(own) == own.count(size);
    }

    /** Returns the packs that the manifest names, those of earlier backups included. */
    public Mono<List<ManifestLine.Pack>> packs() {
        return head().ofType(ManifestLine.Pack.class).collectList();
    }

    /**
     * Returns a text for each object that is missing or has the wrong length; nothing if the backup is complete. Fails with the
     * store's errors.
     */
    public List<String> missing() {
        List<ManifestLine> head = awaitList(head());
        Header header = backup.header();
        // A backup of a stopped directory contains its WAL among its files.
        Mono<List<String>> wal = header == null || header.origin() == BackupOrigin.STOPPED
                ? Mono.empty()
                : sequential(() -> missingWal(header));
        return awaitList(
                together(List.of(wrongPacks(head), missingCaptures(head), wal)).flatMapIterable(texts -> texts));
    }

    private Mono<List<String>> missingCaptures(List<ManifestLine> head) {
        return Flux.fromIterable(head)
                .ofType(ManifestLine.Capture.class)
                .map(capture -> ObjectNames.capture(system.system(), capture.node(), capture.capture()))
                .filterWhen(name -> has(name).map(isThere -> !isThere))
                .map(ObjectName::value)
                .collectList();
    }

    /** Reads the lines before the files and stops there. */
    private Flux<ManifestLine> head() {
        ObjectName name = ObjectNames.manifest(system.system(), backup.label());
        return ManifestReader.head(repository.objects().file(name), name + " in " + repository);
    }

    /** Packs that another store lacks are no damage: they have not been copied yet. */
    private Mono<List<String>> wrongPacks(List<ManifestLine> head) {
        List<ManifestLine.Pack> packs = head.stream()
                .filter(ManifestLine.Pack.class::isInstance)
                .map(ManifestLine.Pack.class::cast)
                .toList();
        Mono<List<PackListing.Fault>> faults = looked.equals(repository.store())
                ? PackListing.faults(repository.objects(), system.system(), packs)
                : PackListing.lacking(looked::list, system.system(), packs);
        return faults.flatMapIterable(all -> all)
                .map(fault -> fault.name()
                        + (fault.found() == null
                                ? ""
                                : " (" + fault.found() + " bytes, not "
                                        + fault.pack().objectLength() + ")"))
                .collectList();
    }

    private List<String> missingWal(Header header) {
        WalSegmentSize size = header.cluster().segmentSize();
        WalSegmentName last =
                WalSegmentName.of(header.timeline(), header.archivedUntil().plus(-1), size);
        List<String> missing = new ArrayList<>();
        StoredWal there = new StoredWal();
        Set<String> listed = new HashSet<>();
        for (WalSegmentName segment = WalSegmentName.of(header.timeline(), header.redo(), size);
                segment.compareTo(last) <= 0;
                segment = segment.next(size)) {
            if (listed.add(segment.run())) {
                awaitEach(
                        looked.list(ObjectNames.runPrefix(system.system(), segment)),
                        object -> ObjectNames.parse(object.name()).ifPresent(name -> there.add(name, object)));
            }
            if (!there.all.contains(segment) && !isOnALaterTimeline(segment)) {
                missing.add("WAL segment " + segment);
            }
        }
        return missing;
    }

    /** If a standby's primary was promoted during the backup, recovery reads the file of the newer timeline. */
    private boolean isOnALaterTimeline(WalSegmentName segment) {
        return system.timelines().stream()
                .map(Timeline::timeline)
                .filter(timeline -> timeline.compareTo(segment.timeline()) > 0)
                .anyMatch(timeline -> await(has(ObjectNames.segment(system.system(), segment.withTimeline(timeline)))));
    }

    private Mono<Boolean> has(ObjectName name) {
        return looked.stat(name)
                .switchIfEmpty(looked.list(ObjectNames.againPrefix(name)).next())
                .hasElement();
    }
}
