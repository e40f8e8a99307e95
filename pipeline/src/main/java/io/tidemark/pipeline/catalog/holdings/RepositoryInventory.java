package io.tidemark.pipeline.catalog.holdings;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.BackupLabel;
import io.tidemark.pipeline.catalog.CatalogName;
import io.tidemark.pipeline.catalog.ObjectNames;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.Systems;
import io.tidemark.pipeline.catalog.Unreadable;
import io.tidemark.pipeline.catalog.expiry.RemovalMarks;
import io.tidemark.pipeline.catalog.expiry.Tombstone;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.catalog.holdings.RootInfo.State;
import io.tidemark.pipeline.catalog.holdings.RootInfo.SystemOf;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Timeline;
import io.tidemark.pipeline.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.catalog.manifest.ManifestReader;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.pipeline.failure.TidemarkException;
import io.tidemark.sinks.ObjectName;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Counts the content of a repository. It reads the listings as streams and keeps only a few numbers for each timeline and
 * backup. Fails with the store's errors, but reports an object that cannot be read as part of the result.
 */
public final class RepositoryInventory {
    /** The largest number of timelines or backups, which limits the memory. No cluster has so many. */
    private static final int MOST_ENTRIES = 100_000;

    /** How many headers are read at the same time. */
    private static final int AT_ONCE = 8;

    /** Counts the whole repository. */
    public Mono<RootInfo> of(Repository repository) {
        return Systems.of(repository.store())
                .transform(inTurn(system -> system(repository, system), 1))
                .collectList()
                .map(systems -> new RootInfo(
                        repository.marker().cluster(),
                        repository.marker().repository(),
                        repository.keyring().generation(),
                        systems));
    }

    /** Reads the whole manifest of a backup; empty if the repository has no manifest of that label. */
    public Mono<BackupDetail> backup(Repository repository, BackupLabel label) {
        return Systems.of(repository.store())
                .transform(inTurn(
                        system -> repository
                                .store()
                                .stat(ObjectNames.manifest(system, label))
                                .map(object -> object.name()),
                        1))
                .next()
                .flatMap(name -> ManifestReader.lines(repository.objects().file(name), where(repository, name))
                        .collect(BackupDetail.Count::new, BackupDetail.Count::add)
                        .map(count -> count.result(label)));
    }

    private Mono<SystemOf> system(Repository repository, SystemIdentifier system) {
        return segmentSize(repository, system)
                .flatMap(size -> timelines(repository, system, size.orElse(null))
                        .flatMap(timelines -> backups(repository, system)
                                .flatMap(backups -> RivalCount.of(repository, system)
                                        .map(rivals -> new SystemOf(
                                                system,
                                                size.orElse(null),
                                                timelines,
                                                backups,
                                                rivals.files(),
                                                rivals.wal())))));
    }

    private static Mono<Optional<WalSegmentSize>> segmentSize(Repository repository, SystemIdentifier system) {
        return repository
                .store()
                .list(ObjectNames.walPrefix(system))
                .filter(object -> ObjectNames.parse(object.name())
                        .filter(name -> name.kind() == CatalogName.Kind.SEGMENT)
                        .isPresent())
                // Try several segments, because the first may be foreign or damaged.
                .take(3)
                .transform(inTurn(
                        object -> repository
                                .objects()
                                .facts(object.name())
                                .mapNotNull(facts -> facts.whole("segmentSize").isPresent()
                                                && WalSegmentSize.isPossible(facts.whole("segmentSize")
                                                        .getAsLong())
                                        ? new WalSegmentSize(
                                                (int) facts.whole("segmentSize").getAsLong())
                                        : null)
                                .onErrorResume(TidemarkException.class, unreadable -> Mono.empty()),
                        1))
                .next()
                .map(Optional::of)
                .defaultIfEmpty(Optional.empty());
    }

    private static Mono<List<Timeline>> timelines(
            Repository repository, SystemIdentifier system, @Nullable WalSegmentSize size) {
        return WalLedger.of(repository.objects(), system)
                .flatMap(expired -> repository
                        .store()
                        .list(ObjectNames.walPrefix(system))
                        .collect(
                                TreeMap<TimelineId, TimelineCount>::new,
                                (counts, object) -> ObjectNames.parse(object.name())
                                        .ifPresent(name -> {
                                            TimelineId timeline = TimelineId.parse(object.name()
                                                    .value()
                                                    .substring(
                                                            ObjectNames.walPrefix(system)
                                                                    .length(),
                                                            ObjectNames.walPrefix(system)
                                                                            .length()
                                                                    + 8));
                                            bounded(counts, repository)
                                                    .computeIfAbsent(
                                                            timeline, id -> new TimelineCount(id, size, expired))
                                                    .add(name, object.sizeBytes());
                                        }))
                        .map(counts -> counts.values().stream()
                                .map(TimelineCount::result)
                                .toList()));
    }

    private static Mono<List<Backup>> backups(Repository repository, SystemIdentifier system) {
        return Mono.zip(
                        RemovalMarks.of(repository.objects(), system),
                        repository
                                .store()
                                .list(ObjectNames.backupPrefix(system))
                                .collect(
                                        TreeMap<BackupLabel, BackupCount>::new,
                                        (counts, object) -> ObjectNames.parse(object.name())
                                                .ifPresent(name -> label(name)
                                                        .ifPresent(label -> bounded(counts, repository)
                                                                .computeIfAbsent(label, BackupCount::new)
                                                                .add(name, object.sizeBytes())))))
                .flatMapMany(both -> Flux.fromIterable(both.getT2().values())
                        .flatMapSequential(count -> backup(repository, system, both.getT1(), count), AT_ONCE, 1))
                .collectList();
    }

    private static Mono<Backup> backup(
            Repository repository, SystemIdentifier system, RemovalMarks marks, BackupCount count) {
        return marks.of(count.label)
                .flatMap(removal -> {
                    boolean held = marks.isHeld(count.label);
                    if (removal.phase() == RemovalMarks.Phase.REMOVED) {
                        return Mono.just(count.result(State.REMOVED, null, null, removal.tombstone(), held));
                    }
                    if (!count.hasManifest) {
                        return Mono.just(count.result(State.UNFINISHED, null, null, null, held));
                    }
                    return WholeBackups.firstLine(repository.objects(), ObjectNames.manifest(system, count.label))
                            .map(line -> line instanceof ManifestLine.Header header
                                    ? count.result(State.COMPLETE, header, null, removal.tombstone(), held)
                                    : count.result(State.ABANDONED, null, null, null, held));
                })
                .onErrorResume(
                        Unreadable::isAboutOneObject,
                        failure -> Mono.just(count.result(
                                State.UNREADABLE, null, failure.getMessage(), null, marks.isHeld(count.label))));
    }

    private static Optional<BackupLabel> label(CatalogName name) {
        return switch (name.kind()) {
            case INTENT -> Optional.of(((CatalogName.Intent) name).label());
            case PACK -> Optional.of(((CatalogName.Pack) name).label());
            case MANIFEST -> Optional.of(((CatalogName.Manifest) name).label());
            case MARKER,
                    GENERATION,
                    SEGMENT,
                    PARTIAL,
                    AS_FOUND,
                    BACKUP_HISTORY,
                    HISTORY,
                    AGAIN,
                    RIVAL,
                    STREAM_PIECE,
                    CAPTURE,
                    CAPTURE_KEYS,
                    TOMBSTONE,
                    TOMBSTONE_DECISION,
                    HOLD,
                    HOLD_CHANGE,
                    TIMELINE_MARK,
                    EXPIRED_WAL,
                    INDEX -> Optional.empty();
        };
    }

    private static <K, V> TreeMap<K, V> bounded(TreeMap<K, V> counts, Repository repository) {
        if (counts.size() > MOST_ENTRIES) {
            throw new IntegrityFailed(repository + " has more than " + MOST_ENTRIES + " timelines or backups");
        }
        return counts;
    }

    private static String where(Repository repository, ObjectName name) {
        return name + " in " + repository;
    }

    /** Counts the objects of one backup. */
    private static final class BackupCount {
        private final BackupLabel label;
        private boolean hasManifest;
        private long storedBytes;
        private long packs;

        BackupCount(BackupLabel label) {
            this.label = label;
        }

        void add(CatalogName name, long sizeBytes) {
            storedBytes += sizeBytes;
            hasManifest |= name.kind() == CatalogName.Kind.MANIFEST;
            packs += name.kind() == CatalogName.Kind.PACK ? 1 : 0;
        }

        Backup result(
                State state,
                ManifestLine.@Nullable Header header,
                @Nullable String problem,
                @Nullable Tombstone expiring,
                boolean held) {
            return new Backup(label, header, state, problem, storedBytes, packs, expiring, held);
        }
    }
}
