package io.tidemark.pipeline.maintenance.copy;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.ForeignObject;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.CopyReceipt;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.expiry.Intent;
import io.tidemark.pipeline.repository.catalog.expiry.RemovalMarks;
import io.tidemark.pipeline.repository.catalog.holdings.BackupClosure;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.sealed.PutReceipt;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoredObject;
import java.time.Duration;
import java.time.Instant;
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
    private static final Duration RENEWAL = Duration.ofMinutes(30);

    /** The same as for the intent of a running backup. */
    private static final Duration DEADLINE = Duration.ofHours(6);

    private final Route route;
    private final SystemIdentifier system;
    private final ManifestLine.Header header;
    private final BackupClosure closure;
    /** The backup's timeline and the later ones, which have its last segment if a promotion came in that segment. */
    private final List<TimelineId> timelines;

    /** When the next intent is due. */
    private volatile Instant renewal = Instant.MIN;

    BackupCopy(Route route, Inventory system, Backup backup, ManifestLine.Header header) {
        this.route = route;
        this.system = system.system();
        this.header = header;
        this.timelines = system.timelines().stream()
                .map(RootInfo.Timeline::timeline)
                .filter(one -> one.compareTo(header.timeline()) >= 0)
                .toList();
        this.closure = new BackupClosure(route.from, system, backup, route.to.store());
    }

    /** Counts what would be copied. */
    void plan() {
        if (isBeingRemoved()) {
            return;
        }
        route.plan(packs());
        if (!isPublished() && route.share.isWhole()) {
            route.backups.add(header.label().value());
            route.plan(route.from.store().stat(manifest()).flux());
        }
    }

    /**
     * Copies what the target lacks. If the backup cannot be copied because of damage, this is counted as a problem. Errors of
     * the stores end the copy.
     */
    void run() {
        try {
            if (isBeingRemoved()) {
                return;
            }
            if (isPublished()) {
                route.copy(packs());
            } else {
                copyAndPublish();
            }
        } catch (ForeignObject | IntegrityFailed damage) {
            route.problems.add(manifest(), damage.getMessage());
        }
    }

    private void copyAndPublish() {
        Mono<Void> intent = intent(List.copyOf(labels(await(closure.packs()))));
        awaitDone(intent);
        if (isBeingRemoved()) {
            return;
        }
        copyParts(intent);
        if (!route.share.isWhole()) {
            return;
        }
        List<String> missing = closure.missing();
        if (!missing.isEmpty()) {
            route.problems.add(manifest(), lacks(missing));
            return;
        }
        if (awaitOptional(route.from.store().stat(manifest()).flatMap(route::copying))
                        .orElse(null)
                instanceof CopyReceipt.Copied) {
            route.backups.add(header.label().value());
        }
        // An expiry that listed the needed packs before this copy's intent existed may have removed some since then.
        if (!closure.missing().isEmpty()) {
            copyParts(intent);
        }
    }

    private void copyParts(Mono<Void> intent) {
        route.copy(packs().delayUntil(pack -> intent));
        route.copy(Flux.fromIterable(timelines).transform(inTurn(this::ownWal)));
    }

    /**
     * Each subscription announces the copy in the target, unless this run has done so a short time ago. Without an intent, a cleanup would
     * take the packs for the rest of an interrupted backup and delete them. The intents of the source are not copied, because they say that
     * a backup runs there.
     *
     * @param uses the backups whose packs this backup refers to
     */
    private Mono<Void> intent(List<BackupLabel> uses) {
        return Mono.defer(() -> {
            Instant now = route.writer.clock().instant();
            if (now.isBefore(renewal)) {
                return Mono.empty();
            }
            renewal = now.plus(RENEWAL);
            return route.to
                    .store()
                    .list(ObjectNames.intentPrefix(system, header.label()))
                    .mapNotNull(object -> ObjectNames.parse(object.name()).orElse(null))
                    .ofType(CatalogName.Intent.class)
                    .map(CatalogName.Intent::number)
                    .reduce(0, Math::max)
                    .flatMap(last -> putIntent(last + 1, now, uses));
        });
    }

    private Mono<Void> putIntent(int number, Instant now, List<BackupLabel> uses) {
        Intent intent = new Intent(
                        header.label(),
                        number,
                        header.backup(),
                        header.parent(),
                        header.node(),
                        now,
                        now.plus(DEADLINE),
                        null)
                .from(WalSegmentName.of(
                        header.timeline(), header.redo(), header.cluster().segmentSize()))
                .using(uses);
        SealedBody body = route.writer.body(
                "intent",
                intent.write(),
                facts -> facts.with("label", intent.label().value()).with("number", number));
        // If another run has put its intent first, that one protects the packs as well.
        return route.to
                .objects()
                .put(ObjectNames.intent(system, header.label(), number), body)
                .ofType(PutReceipt.Foreign.class)
                .flatMap(foreign -> Mono.error(new IntegrityFailed(
                        foreign.name() + " in " + route.to + " is taken by a corrupt object: " + foreign.why())));
    }

    private ObjectName manifest() {
        return ObjectNames.manifest(system, header.label());
    }

    private boolean isPublished() {
        return awaitOptional(route.to.store().stat(manifest())).isPresent();
    }

    /**
     * Returns whether one of the two repositories removes the backup, and notes that. This is asked after the intent was put, as every
     * backup does for its parent: a removal then sees either the intent or the finished copy.
     */
    private boolean isBeingRemoved() {
        for (Repository repository : List.of(route.from, route.to)) {
            if (await(RemovalMarks.of(repository.objects(), system, header.label()))
                            .phase()
                    != RemovalMarks.Phase.KEPT) {
                route.notCopied.add(header.label() + ": it is being removed in " + repository);
                return true;
            }
        }
        return false;
    }

    /** Returns the packs that the manifest names and the target lacks. They may belong to this backup or to older ones. */
    private Flux<StoredObject> packs() {
        return closure.packs().flatMapMany(packs -> {
            Set<ObjectName> named = packs.stream()
                    .map(pack -> ObjectNames.pack(system, pack.label(), pack.number()))
                    .collect(Collectors.toSet());
            return Flux.fromIterable(labels(packs))
                    .transform(inTurn(label -> route.missing(ObjectNames.packPrefix(system, label)), 1))
                    .filter(object -> named.contains(object.name()) && route.share.has(object.name()));
        });
    }

    /** Returns the WAL that the backup itself needs and the target lacks. This WAL is copied even if it has expired in the target. */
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
                .transform(inTurn(run -> route.missing(run), 1))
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

    private String lacks(List<String> missing) {
        return route.to + " lacks what the backup needs, so it is not published there: "
                + String.join(", ", missing.subList(0, Math.min(MOST_NAMED, missing.size())))
                + (missing.size() > MOST_NAMED ? ", and " + (missing.size() - MOST_NAMED) + " more" : "");
    }
}
