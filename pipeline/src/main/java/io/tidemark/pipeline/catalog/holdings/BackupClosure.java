package io.tidemark.pipeline.catalog.holdings;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.BackupLabel;
import io.tidemark.pipeline.catalog.CatalogName;
import io.tidemark.pipeline.catalog.ObjectNames;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Timeline;
import io.tidemark.pipeline.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.catalog.manifest.ManifestReader;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoredObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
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

    /** Returns the packs that the manifest names, those of earlier backups included. */
    public Mono<List<ManifestLine.Pack>> packs() {
        return head().map(head -> head.packs);
    }

    /**
     * Returns a text for each object that is missing or has the wrong length; nothing if the backup is complete. Fails with the
     * store's errors.
     */
    public Flux<String> missing() {
        return head().flatMapMany(head -> Flux.concat(packs(head), captures(head), wal()));
    }

    private SystemIdentifier id() {
        return system.system();
    }

    /** Reads the lines before the files and stops there. */
    private Mono<Head> head() {
        ObjectName name = ObjectNames.manifest(id(), backup.label());
        return ManifestReader.lines(repository.objects().file(name), name + " in " + repository)
                .takeWhile(line -> switch (line.kind()) {
                    case HEADER, ABANDONED, PACK, TABLESPACE, CAPTURE -> true;
                    case FILE, FOOTER -> false;
                })
                .collect(Head::new, Head::add);
    }

    private Flux<String> packs(Head head) {
        return Flux.fromIterable(head.labels)
                .transform(inTurn(label -> looked.list(ObjectNames.packPrefix(id(), label))))
                .collect(() -> new Lengths(head.packs), Lengths::seen)
                .flatMapIterable(lengths -> lengths.faults(id()));
    }

    private Flux<String> captures(Head head) {
        return Flux.fromIterable(head.captures)
                .map(capture -> ObjectNames.capture(id(), capture.node(), capture.capture()))
                .transform(inTurn(this::ifMissing));
    }

    /** A backup of a stopped directory contains its WAL among its files. */
    private Flux<String> wal() {
        ManifestLine.Header header = backup.header();
        if (header == null || header.origin() == BackupOrigin.STOPPED) {
            return Flux.empty();
        }
        WalSegmentSize size = header.cluster().segmentSize();
        WalSegmentName first = WalSegmentName.of(header.timeline(), header.redo(), size);
        WalSegmentName last =
                WalSegmentName.of(header.timeline(), header.stop().lsn().plus(-1), size);
        return Flux.<WalSegmentName, WalSegmentName>generate(() -> first, (segment, sink) -> {
                    if (segment.compareTo(last) > 0) {
                        sink.complete();
                    } else {
                        sink.next(segment);
                    }
                    return segment.next(size);
                })
                .bufferUntilChanged(WalSegmentName::run)
                .transform(inTurn(this::ofRun, 1));
    }

    /** Finds missing segments in one directory with one listing. */
    private Flux<String> ofRun(List<WalSegmentName> needed) {
        return looked.list(ObjectNames.runPrefix(id(), needed.get(0)))
                .collect(TreeSet<WalSegmentName>::new, (there, object) -> whole(object, there))
                .flatMapIterable(there -> needed.stream()
                        .filter(segment -> !there.contains(segment))
                        .toList())
                .transform(inTurn(this::onALaterTimeline));
    }

    private static void whole(StoredObject object, TreeSet<WalSegmentName> there) {
        ObjectNames.parse(object.name()).ifPresent(name -> {
            CatalogName file = name instanceof CatalogName.Again again ? again.original() : name;
            if (file instanceof CatalogName.Segment segment) {
                there.add(segment.segment());
            } else if (file instanceof CatalogName.AsFound asFound) {
                there.add(asFound.segment());
            }
        });
    }

    /**
     * Looks for the segment on later timelines. If a standby's primary was promoted during the backup, recovery reads the file
     * of the newer timeline.
     */
    private Flux<String> onALaterTimeline(WalSegmentName segment) {
        return Flux.fromIterable(system.timelines())
                .map(Timeline::timeline)
                .filter(timeline -> timeline.compareTo(segment.timeline()) > 0)
                .transform(inTurn(timeline -> looked.stat(onTimeline(segment, timeline))))
                .hasElements()
                .flatMapMany(there -> there ? Flux.empty() : Flux.just("WAL segment " + segment));
    }

    private ObjectName onTimeline(WalSegmentName segment, TimelineId timeline) {
        return ObjectNames.segment(id(), segment.withTimeline(timeline));
    }

    private Mono<String> ifMissing(ObjectName name) {
        return looked.stat(name).hasElement().flatMap(there -> there ? Mono.empty() : Mono.just(name.value()));
    }

    /** The lines at the beginning of a manifest that say what the backup needs. */
    private static final class Head {
        private final List<ManifestLine.Pack> packs = new ArrayList<>();
        private final List<ManifestLine.Capture> captures = new ArrayList<>();
        private final TreeSet<BackupLabel> labels = new TreeSet<>();

        void add(ManifestLine line) {
            if (line instanceof ManifestLine.Pack pack) {
                packs.add(pack);
                labels.add(pack.label());
            } else if (line instanceof ManifestLine.Capture capture) {
                captures.add(capture);
            }
        }
    }

    /** Removes each pack from the expected ones when it is seen, so that the missing packs remain. */
    private static final class Lengths {
        private final Map<ManifestLine.Pack, Long> wrong = new HashMap<>();
        private final Map<String, ManifestLine.Pack> expected = new HashMap<>();

        Lengths(List<ManifestLine.Pack> packs) {
            packs.forEach(pack -> expected.put(pack.label() + "/" + pack.number(), pack));
        }

        void seen(StoredObject object) {
            if (ObjectNames.parse(object.name()).orElse(null) instanceof CatalogName.Pack name) {
                ManifestLine.Pack pack = expected.remove(name.label() + "/" + name.number());
                if (pack != null && pack.objectLength() != object.sizeBytes()) {
                    wrong.put(pack, object.sizeBytes());
                }
            }
        }

        List<String> faults(SystemIdentifier system) {
            List<String> faults = new ArrayList<>();
            expected.values().forEach(pack -> faults.add(name(system, pack)));
            wrong.forEach((pack, length) ->
                    faults.add(name(system, pack) + " (" + length + " bytes, not " + pack.objectLength() + ")"));
            faults.sort(null);
            return faults;
        }

        private static String name(SystemIdentifier system, ManifestLine.Pack pack) {
            return ObjectNames.pack(system, pack.label(), pack.number()).value();
        }
    }
}
