package io.tidemark.pipeline.backup.run;

import static io.tidemark.pipeline.base.control.Await.sequential;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.backup.lengths.Baseline;
import io.tidemark.pipeline.backup.lengths.RelationSizes;
import io.tidemark.pipeline.backup.lengths.Shortened;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.expiry.RemovalMarks;
import io.tidemark.pipeline.repository.catalog.heads.WholeCluster;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.manifest.BackupFormat;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestReader;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.OneListing;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds the earlier backup that the next one builds on, its "parent": the latest backup in this cluster's own past that is
 * complete in all repositories.
 */
final class ParentSearch {
    /**
     * How many backups are tried. If the last ones all belong to another branch of the cluster's history, older ones are of no
     * use either.
     */
    private static final int MOST_LOOKED_AT = 16;

    private static final int LINES_AHEAD = 256;

    private final BackedUpCluster origin;
    private final List<SealedObjects> repositories;

    /** The same repositories, of which the first one is listed only once. So each search needs a new object of this class. */
    private final List<SealedObjects> searched;

    private final SealedObjects first;
    private final IndexRoom room;
    private final BackupFormat format;
    private volatile @Nullable Baseline ofParent;

    /** @param repositories those that the new backup goes to; only the first one is read */
    ParentSearch(BackedUpCluster origin, List<SealedObjects> repositories, IndexRoom room, BackupFormat format) {
        this.room = room;
        this.format = format;
        this.origin = origin;
        this.repositories = List.copyOf(repositories);
        this.first = OneListing.of(repositories.get(0), ObjectNames.backupPrefix(origin.system()));
        this.searched =
                Stream.concat(Stream.of(first), repositories.stream().skip(1)).toList();
    }

    /**
     * Finds the parent of an incremental backup. Never fails because of what a repository holds or says: without a parent, the
     * backup is a full one.
     *
     * @param now interrupted backups of the last days before this time are continued
     * @param historyStored completes when the repositories have the history file of the cluster's timeline
     */
    Mono<EarlierPages> search(BackupKind wanted, Instant now, Mono<Void> historyStored) {
        return sequential(new Inventory(first, origin.system())::readKeptBackups)
                .map(headers -> ParentCandidates.of(headers, wanted, now))
                .delayUntil(headers -> historyStored)
                .flatMap(headers -> headers.isEmpty()
                        ? Mono.just(EarlierPages.none("there is no earlier backup"))
                        : history(origin.timeline()).flatMap(own -> best(headers, own)))
                .onErrorResume(
                        PackIndexes::isExpected,
                        why -> Mono.just(EarlierPages.none("no earlier one can be read: " + text(why))))
                .flatMap(found -> withInterrupted(found, now));
    }

    /** For a full backup: only continues a full backup that was interrupted. */
    Mono<EarlierPages> searchForFull(Instant now) {
        return withInterrupted(EarlierPages.none("it was asked for"), now);
    }

    private Mono<EarlierPages> withInterrupted(EarlierPages found, Instant now) {
        return new InterruptedBackups(origin.system(), searched)
                .packs(found.parent(), now)
                .filter(packs -> !packs.isEmpty())
                .flatMap(packs -> found.with(packs, repositories.get(0), origin, room))
                .defaultIfEmpty(found)
                .onErrorResume(PackIndexes::isExpected, unreadable -> Mono.just(found));
    }

    /** Returns whether nobody has begun to remove these backups. Asked after the new backup's intent names them. */
    Mono<Boolean> isKept(SealedObjects repository, EarlierPages pages) {
        BackupLabel parent = pages.parent();
        // A process that gives up an interrupted backup stores a manifest under its label first.
        return Flux.fromIterable(pages.interrupted())
                .map(interrupted ->
                        ObjectNames.manifest(origin.system(), interrupted).value())
                .transform(inTurn(repository::names, 1))
                .hasElements()
                .flatMap(givenUp -> givenUp
                        ? Mono.just(Boolean.FALSE)
                        : Flux.concat(Mono.justOrEmpty(parent), Flux.fromIterable(pages.interrupted()))
                                .transform(inTurn(label -> RemovalMarks.of(repository, origin.system(), label), 1))
                                .all(removal -> removal.phase() == RemovalMarks.Phase.KEPT));
    }

    /**
     * Emits what the new backup's relations are compared with, also for a full backup. That takes no request if the search has found a sound parent.
     * A backup that cannot be read is passed over.
     */
    Mono<Baseline> baseline() {
        return Mono.justOrEmpty(ofParent)
                .switchIfEmpty(Mono.defer(() -> history(origin.timeline()).flatMap(this::baseline)))
                .onErrorComplete(PackIndexes::isExpected)
                .defaultIfEmpty(Baseline.none(TimelinePath.of(TimelineHistory.none(origin.timeline()))));
    }

    private Mono<Baseline> baseline(TimelineHistory own) {
        TimelinePath path = TimelinePath.of(own);
        List<Facts> seen = new CopyOnWriteArrayList<>();
        return sequential(new Inventory(first, origin.system())::readKeptBackups)
                .flatMapIterable(headers -> headers)
                .transform(inTurn(
                        header -> history(header.timeline())
                                .filter(earlier ->
                                        origin.way(header, own, earlier).isEmpty())
                                .flatMap(any -> first.facts(ObjectNames.manifest(origin.system(), header.label())))
                                .doOnNext(seen::add)
                                .filter(facts -> WholeCluster.lackIn(facts).isEmpty())
                                .flatMap(sound -> sizes(header))
                                .map(sizes -> new Baseline(path, header, sizes, List.of()))
                                .onErrorComplete(Unreadable::isAboutOneObject),
                        1))
                .next()
                .defaultIfEmpty(Baseline.none(path))
                .map(found -> seen.isEmpty() ? found : found.with(Shortened.in(seen.get(0))));
    }

    private Mono<RelationSizes> sizes(Header backup) {
        return manifest(backup.label())
                .publishOn(room.files(), LINES_AHEAD)
                .collect(
                        () -> new RelationSizes(origin.blockSize(), origin.relationSegmentBlocks()),
                        RelationSizes::add);
    }

    private static String text(Throwable why) {
        return String.valueOf(why.getMessage());
    }

    private Flux<ManifestLine> manifest(BackupLabel label) {
        return ManifestReader.lines(first.file(ObjectNames.manifest(origin.system(), label)), label.toString());
    }

    /** Returns the first backup that can be the parent. If there is none, returns the reason for the latest one. */
    private Mono<EarlierPages> best(List<Header> headers, TimelineHistory own) {
        return Flux.fromIterable(headers)
                .take(MOST_LOOKED_AT)
                .transform(inTurn(header -> found(header, own), 1))
                .takeUntil(found -> found.parent() != null)
                .collectList()
                .map(all -> {
                    EarlierPages last = all.get(all.size() - 1);
                    return last.parent() == null ? all.get(0) : last;
                });
    }

    private Mono<EarlierPages> found(Header header, TimelineHistory own) {
        return history(header.timeline())
                .flatMap(earlier -> origin.refusal(header, own, earlier)
                        .map(why -> Mono.just(refused(header, why)))
                        .orElseGet(() -> readIfOfFormat(header, own)))
                .onErrorResume(TidemarkException.class, why -> Mono.just(refused(header, text(why))));
    }

    /** A backup takes over the layouts of its parent, so the parent must not have a later format. */
    private Mono<EarlierPages> readIfOfFormat(Header header, TimelineHistory own) {
        return first.facts(ObjectNames.manifest(origin.system(), header.label()))
                .flatMap(facts -> facts.format() > format.number()
                        ? Mono.just(refused(
                                header,
                                "it has format " + facts.format() + ", and backup.format is " + format.number()))
                        : read(
                                header,
                                sizes -> ofParent = WholeCluster.lackIn(facts).isPresent()
                                        ? null
                                        : new Baseline(TimelinePath.of(own), header, sizes, List.of())));
    }

    private static EarlierPages refused(Header header, String why) {
        return EarlierPages.none("backup " + header.label() + " is not a parent: " + why);
    }

    /** @param sizes gets those of the parent's relations, if it can be used */
    private Mono<EarlierPages> read(Header header, Consumer<RelationSizes> sizes) {
        RelationSizes own = new RelationSizes(origin.blockSize(), origin.relationSegmentBlocks());
        return manifest(header.label())
                .publishOn(room.files(), LINES_AHEAD)
                .doOnNext(own::add)
                .collect(() -> new ParentReading(origin.system(), room), ParentReading::accept)
                .delayUntil(reading -> Flux.fromIterable(searched)
                        .transform(inTurn(
                                repository -> requireManifest(repository, header.label())
                                        .then(reading.requirePacks(repository)),
                                1)))
                .doOnNext(reading -> sizes.accept(own))
                .map(reading -> reading.pages(header, repositories.get(0)));
    }

    private Mono<Void> requireManifest(SealedObjects repository, BackupLabel label) {
        return repository
                .names(ObjectNames.manifest(origin.system(), label).value())
                .switchIfEmpty(Mono.error(() -> new IntegrityFailed("not every repository has it")))
                .then();
    }

    private Mono<TimelineHistory> history(TimelineId timeline) {
        return timeline.equals(TimelineId.FIRST)
                ? Mono.just(TimelineHistory.none(timeline))
                : StoredHistory.read(first, origin.system(), timeline).map(StoredHistory::history);
    }
}
