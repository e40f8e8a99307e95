package io.tidemark.pipeline.maintenance.copy;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.BackupLabel;
import io.tidemark.pipeline.catalog.CatalogName;
import io.tidemark.pipeline.catalog.CopyReceipt;
import io.tidemark.pipeline.catalog.ObjectNames;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.expiry.RemovalMarks;
import io.tidemark.pipeline.catalog.holdings.BackupClosure;
import io.tidemark.pipeline.catalog.holdings.Inventory;
import io.tidemark.pipeline.catalog.holdings.RootInfo;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.failure.ForeignObject;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoredObject;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Copies one backup to another repository: first an intent, then the packs, and the manifest last, once everything that it
 * names is there.
 */
final class BackupCopy {
    private static final int MOST_NAMED = 5;

    private final Route route;
    private final SystemIdentifier system;
    private final ManifestLine.Header header;
    private final BackupClosure closure;
    /** The backup's timeline and the later ones, which have its last segment if a promotion came in that segment. */
    private final List<TimelineId> timelines;

    BackupCopy(Route route, Inventory system, Backup backup, ManifestLine.Header header) {
        this.route = route;
        this.system = system.system();
        this.header = header;
        this.timelines = system.timelines().stream()
                .map(RootInfo.Timeline::timeline)
                .filter(one -> one.compareTo(header.timeline()) >= 0)
                .toList();
        this.closure =
                new BackupClosure(route.from(), system, backup, route.to().store());
    }

    /** Counts what would be copied. */
    Mono<Void> plan() {
        return whereItIsWanted(route.planned(packs()).then(manifestThere().flatMap(there -> {
            if (there || !route.share().isWhole()) {
                return Mono.<Void>empty();
            }
            route.count().backup(header.label());
            return route.planned(sourceManifest().flux());
        })));
    }

    /**
     * Copies what the target lacks. If the backup cannot be copied because of damage, this is counted as a problem. Errors of
     * the stores end the copy.
     */
    Mono<Void> run() {
        return manifestThere()
                .flatMap(there -> {
                    CopyIntent intent = new CopyIntent(route, system, header);
                    Mono<Void> announced = there
                            ? Mono.empty()
                            : closure.packs()
                                    .doOnNext(packs -> intent.uses(labels(packs)))
                                    .then(intent.keep());
                    Mono<Void> parts = Mono.defer(() -> route.copied(packs().delayUntil(pack -> intent(there, intent))))
                            .then(Mono.defer(() -> there ? Mono.empty() : route.copied(ownWal())));
                    return announced.then(whereItIsWanted(
                            parts.then(there || !route.share().isWhole() ? Mono.empty() : publish(parts))));
                })
                .onErrorResume(BackupCopy::isDamage, why -> problem(String.valueOf(why.getMessage())));
    }

    private static Mono<Void> intent(boolean there, CopyIntent intent) {
        return there ? Mono.empty() : intent.keep();
    }

    private Mono<Void> problem(String why) {
        return Mono.fromRunnable(() -> route.count().problem(manifest(), why));
    }

    private static boolean isDamage(Throwable error) {
        return error instanceof ForeignObject || error instanceof IntegrityFailed;
    }

    private ObjectName manifest() {
        return ObjectNames.manifest(system, header.label());
    }

    private Mono<StoredObject> sourceManifest() {
        return route.from().store().stat(manifest());
    }

    private Mono<Boolean> manifestThere() {
        return route.to().store().stat(manifest()).hasElement();
    }

    /**
     * Does the work unless the backup is being removed in one of the two repositories. This is checked after the intent was
     * put, as every backup does for its parent: a removal then sees either the intent or the finished copy.
     */
    private Mono<Void> whereItIsWanted(Mono<Void> work) {
        return Flux.just(route.from(), route.to())
                .transform(inTurn(repository -> RemovalMarks.of(repository.objects(), system, header.label())
                        .filter(removal -> removal.phase() != RemovalMarks.Phase.KEPT)
                        .map(removal -> "it is being removed in " + repository)))
                .next()
                .doOnNext(why -> route.count().leftOut(header.label(), why))
                .hasElement()
                .flatMap(removed -> removed ? Mono.empty() : work);
    }

    /** Returns the packs that the manifest names and the target lacks. They may belong to this backup or to older ones. */
    private Flux<StoredObject> packs() {
        return closure.packs().flatMapMany(packs -> {
            Set<ObjectName> named = packs.stream()
                    .map(pack -> ObjectNames.pack(system, pack.label(), pack.number()))
                    .collect(Collectors.toSet());
            return Flux.fromIterable(labels(packs))
                    .transform(inTurn(
                            label -> Missing.of(
                                    route.from().store(), route.to().store(), ObjectNames.packPrefix(system, label)),
                            1))
                    .filter(object ->
                            named.contains(object.name()) && route.share().has(object.name()));
        });
    }

    /**
     * Returns the WAL that the backup itself needs and the target lacks. This WAL is copied even if it has expired in the
     * target.
     */
    private Flux<StoredObject> ownWal() {
        return Flux.fromIterable(timelines).transform(inTurn(this::ownWal));
    }

    private Flux<StoredObject> ownWal(TimelineId timeline) {
        WalSegmentSize size = header.cluster().segmentSize();
        WalSegmentName last = WalSegmentName.of(timeline, header.stop().lsn().plus(-1), size);
        WalSegmentName first =
                timeline.equals(header.timeline()) ? WalSegmentName.of(timeline, header.redo(), size) : last;
        return Flux.<WalSegmentName, WalSegmentName>generate(() -> first, (segment, sink) -> {
                    if (segment.compareTo(last) > 0) {
                        sink.complete();
                    } else {
                        sink.next(segment);
                    }
                    return segment.next(size);
                })
                .map(segment -> ObjectNames.runPrefix(system, segment))
                .distinctUntilChanged()
                .transform(inTurn(
                        run -> Missing.of(route.from().store(), route.to().store(), run), 1))
                .filter(object -> {
                    WalSegmentName segment = ObjectNames.parse(object.name())
                            .map(CatalogName::walSegment)
                            .orElse(null);
                    return segment != null && segment.compareTo(first) >= 0 && segment.compareTo(last) <= 0;
                });
    }

    private static Set<BackupLabel> labels(List<ManifestLine.Pack> packs) {
        Set<BackupLabel> labels = new TreeSet<>();
        packs.forEach(pack -> labels.add(pack.label()));
        return labels;
    }

    /**
     * Puts the manifest, then checks again that everything is there. An expiry that listed the needed packs before this copy's
     * intent existed may have removed some since then. These are copied once more.
     */
    private Mono<Void> publish(Mono<Void> parts) {
        return closure.missing()
                .collectList()
                .flatMap(missing -> missing.isEmpty()
                        ? put().then(closure.missing().hasElements()).flatMap(lacks -> lacks ? parts : Mono.empty())
                        : problem(lacks(missing)));
    }

    private Mono<Void> put() {
        return sourceManifest()
                .flatMap(route.copy()::of)
                .doOnNext(receipt -> {
                    route.count().add(receipt);
                    if (receipt instanceof CopyReceipt.Copied) {
                        route.count().backup(header.label());
                    }
                })
                .then();
    }

    private String lacks(List<String> missing) {
        return route.to() + " lacks what the backup needs, so it is not published there: "
                + String.join(", ", missing.subList(0, Math.min(MOST_NAMED, missing.size())))
                + (missing.size() > MOST_NAMED ? ", and " + (missing.size() - MOST_NAMED) + " more" : "");
    }
}
