package io.tidemark.pipeline.search.keys;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.sinks.InTurn.inTurn;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.keys.tde.CaptureReader;
import io.tidemark.pipeline.keys.tde.replay.KeyChange;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.heads.BackupHeads;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestReader;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.search.keys.AuditedSystem.Backup;
import io.tidemark.pipeline.search.keys.ManifestKeys.Depth;
import io.tidemark.pipeline.search.keys.WalReading.Extent;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoredObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Audits the manifests and the WAL of one system, whose captures have been read already. Each audit needs a new object. */
final class SystemAudit {
    /** Manifests of large clusters are long, and two at a time keep a processor busy. */
    private static final int MANIFESTS_AT_ONCE = 2;

    private static final int SHOWN_DOUBTS = 20;

    private final Repository repository;
    private final SystemIdentifier system;
    private final Captured captured;
    private final List<Backup> backups = new ArrayList<>();
    private final List<String> doubts = new ArrayList<>();
    private final UnfinishedChanges unfinished;
    private BiConsumer<ObjectName, Facts> eachSegment = (name, facts) -> {};
    private long moreDoubts;

    SystemAudit(Repository repository, SystemIdentifier system, Captured captured) {
        this.repository = repository;
        this.system = system;
        this.captured = captured;
        this.unfinished = new UnfinishedChanges(repository, system, captured, this::doubt);
        captured.all().forEach(capture -> doubt(capture.problem()));
    }

    boolean hasCaptures() {
        return !captured.all().isEmpty();
    }

    /**
     * Audits all backups and all WAL, also streamed WAL.
     *
     * @param progress counts stored bytes of WAL
     */
    AuditedSystem whole(Progress progress, BiConsumer<ObjectName, Facts> eachSegment) {
        this.eachSegment = eachSegment;
        progress.expect(await(segments().map(StoredObject::sizeBytes).reduce(0L, Long::sum)));
        readManifests();
        unfinished.readStreamed();
        return withWal(segments(), Extent.ALL, progress);
    }

    /** Audits the beginnings of all manifests, and the WAL that is stored as found. */
    AuditedSystem brief(Inventory inventory) {
        for (BackupLabel label : inventory.manifests().keySet()) {
            BackupHeads heads = inventory.heads();
            add(await(manifest(
                    ObjectNames.manifest(system, label),
                    Depth.HEAD,
                    Flux.defer(() ->
                            Flux.just(heads.first(label)).concatWith(Flux.fromIterable(heads.captures(label)))))));
        }
        // Only a timeline with such segments is listed again.
        return withWal(
                Flux.fromIterable(inventory.timelines())
                        .filter(timeline -> timeline.asFound() > 0)
                        .transform(inTurn(
                                timeline -> repository.store().list(ObjectNames.walPrefix(system, timeline.timeline())),
                                1)),
                Extent.AS_FOUND,
                Progress.silent());
    }

    /** Audits the names of WAL, and the facts of what is stored as found. A system without captures should have nothing of that. */
    AuditedSystem namesOfWal() {
        return withWal(segments(), Extent.AS_FOUND, Progress.silent());
    }

    /** Audits one backup and the WAL from its redo point to its end. Empty if there is no such backup. */
    Optional<AuditedSystem> backup(BackupLabel label) {
        ObjectName name = ObjectNames.manifest(system, label);
        if (awaitOptional(repository.store().stat(name)).isEmpty()) {
            return Optional.empty();
        }
        add(await(manifest(name)));
        return Optional.of(
                withWal(backups.isEmpty() ? Flux.empty() : segments(backups.get(0)), Extent.ALL, Progress.silent()));
    }

    private void readManifests() {
        Flux<ObjectName> names = repository
                .store()
                .list(ObjectNames.backupPrefix(system))
                .map(StoredObject::name)
                .filter(name -> ObjectNames.parse(name).orElse(null) instanceof CatalogName.Manifest);
        awaitEach(names.transform(sideBySideInOrder(this::manifest, MANIFESTS_AT_ONCE, 1)), this::add);
    }

    private void add(ManifestFinding manifest) {
        Backup backup = manifest.backup();
        if (backup != null) {
            KeyAudit.requireBounded(backups.size());
            backups.add(backup);
        }
        doubt(manifest.doubt());
    }

    private void doubt(@Nullable String what) {
        if (what != null && doubts.size() < SHOWN_DOUBTS) {
            doubts.add(what);
        } else if (what != null) {
            moreDoubts++;
        }
    }

    private AuditedSystem withWal(Flux<StoredObject> segments, Extent extent, Progress progress) {
        WalStretches stretches = new WalStretches();
        List<LoggedChange> changes = new ArrayList<>();
        Map<ObjectName, WalSegmentName> partials = new LinkedHashMap<>();
        awaitEach(new WalReading(repository, captured, extent, progress, eachSegment).findings(segments), finding -> {
            if (finding.isInStretch()) {
                stretches.add(finding);
            }
            ObjectName partial = finding.partial();
            if (partial != null && extent == Extent.ALL) {
                partials.put(partial, finding.segment());
            }
            KeyAudit.requireBounded(changes.size());
            changes.addAll(finding.changes());
            doubt(finding.doubt());
        });
        partials.forEach(unfinished::readPartial);
        // The first segment of the next timeline repeats the records of a partial one.
        Set<KeyChange> known =
                changes.stream().map(LoggedChange::change).collect(Collectors.toCollection(HashSet::new));
        unfinished.changes().stream().filter(one -> known.add(one.change())).forEach(changes::add);
        changes.sort(Comparator.comparing(LoggedChange::timeline).thenComparing(LoggedChange::lsn));
        if (moreDoubts > 0) {
            doubts.add("and " + moreDoubts + " more");
        }
        return new AuditedSystem(
                system,
                captured.all(),
                backups,
                stretches.result().stream()
                        .filter(stretch -> extent == Extent.ALL || stretch.isAsFound())
                        .toList(),
                changes,
                doubts);
    }

    private Flux<StoredObject> segments() {
        return repository.store().list(ObjectNames.walPrefix(system));
    }

    private Flux<StoredObject> segments(Backup backup) {
        WalSegmentName first = backup.first();
        WalSegmentName last = backup.last();
        if (first == null || last == null) {
            return Flux.empty();
        }
        // Names have the same order as their segments.
        return repository
                .store()
                .list(ObjectNames.walPrefix(system, backup.timeline()))
                .filter(object -> ObjectNames.walSegment(object.name()) != null)
                .skipUntil(object -> segment(object).compareTo(first) >= 0)
                .takeWhile(object -> segment(object).compareTo(last) <= 0);
    }

    private static WalSegmentName segment(StoredObject object) {
        return Objects.requireNonNull(ObjectNames.walSegment(object.name()));
    }

    /**
     * The result for one manifest.
     *
     * @param backup null if the manifest describes none, or cannot be read
     * @param doubt what could not be found out; null if everything is known
     */
    private record ManifestFinding(
            @Nullable Backup backup, @Nullable String doubt) {}

    private Mono<ManifestFinding> manifest(ObjectName name) {
        return manifest(
                name, Depth.FILES, ManifestReader.lines(repository.objects().file(name), name + " in " + repository));
    }

    private Mono<ManifestFinding> manifest(ObjectName name, Depth depth, Flux<ManifestLine> lines) {
        return Mono.defer(() -> {
                    ManifestKeys keys = new ManifestKeys(captured, depth);
                    return lines.takeUntil(keys::isEnough)
                            .doOnNext(keys::add)
                            .then(Mono.fromSupplier(keys::toLookInto))
                            .flatMap(Mono::justOrEmpty)
                            .flatMap(newest -> new CaptureReader(repository.objects(), system)
                                    .files(newest.node(), newest.capture()))
                            .doOnNext(keys::findIn)
                            .then(Mono.fromSupplier(
                                    () -> new ManifestFinding(keys.result().orElse(null), keys.doubt())));
                })
                .onErrorResume(
                        KeyAudit::isDamage,
                        damage -> Mono.just(new ManifestFinding(null, KeyAudit.message(name, damage))));
    }
}
