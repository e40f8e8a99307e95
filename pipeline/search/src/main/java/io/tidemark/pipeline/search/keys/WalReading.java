package io.tidemark.pipeline.search.keys;

import static io.tidemark.sinks.SideBySide.sideBySideInOrder;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.replay.KeyChange;
import io.tidemark.pipeline.keys.tde.replay.KeyChanges;
import io.tidemark.pipeline.keys.tde.replay.KeysOfReplay;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.CaptureName;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.search.keys.AuditedSystem.Capture;
import io.tidemark.pipeline.search.keys.AuditedSystem.Reading;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoredObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Finds out how WAL segments are stored, by the names of their objects, and by their facts if the names do not say enough. */
final class WalReading {
    private final Repository repository;
    private final Captured captured;
    private final Extent extent;
    private final Progress progress;
    private final BiConsumer<ObjectName, Facts> eachSegment;

    /** The objects whose facts are read. */
    enum Extent {
        /** Only segments that are stored as found. All others are left out. */
        AS_FOUND,
        /** All segments, because their facts list the changes of keys. */
        ALL
    }

    WalReading(
            Repository repository,
            Captured captured,
            Extent extent,
            Progress progress,
            BiConsumer<ObjectName, Facts> eachSegment) {
        this.eachSegment = eachSegment;
        this.repository = repository;
        this.captured = captured;
        this.extent = extent;
        this.progress = progress;
    }

    /** Returns the results in the order of the names. */
    Flux<WalFinding> findings(Flux<StoredObject> objects) {
        int concurrency = KeyAudit.concurrency(repository);
        return objects.transform(sideBySideInOrder(
                object -> finding(object).doOnTerminate(() -> progress.advance(object.sizeBytes())),
                concurrency,
                concurrency));
    }

    private Mono<WalFinding> finding(StoredObject object) {
        CatalogName original =
                ObjectNames.parse(object.name()).map(CatalogName::original).orElse(null);
        if (original instanceof CatalogName.AsFound found) {
            return factsOf(object, found.segment(), Reading.UNKNOWN, facts -> Mono.just(asFound(object, found, facts)));
        }
        if (original instanceof CatalogName.Segment plain) {
            return extent == Extent.ALL
                    ? factsOf(object, plain.segment(), Reading.PLAIN, facts -> plain(object, plain, facts))
                    // Only needed to end a stretch of segments that are stored as found.
                    : Mono.just(plain(plain.segment(), object.modified(), List.of()));
        }
        if (original instanceof CatalogName.Partial partial && extent == Extent.ALL) {
            return Mono.just(new WalFinding(
                    partial.segment(), object.modified(), Reading.PLAIN, List.of(), List.of(), object.name(), null));
        }
        return Mono.empty();
    }

    /** Reads an object's facts. If they do not open, the result says so. */
    private Mono<WalFinding> factsOf(
            StoredObject object, WalSegmentName segment, Reading otherwise, Function<Facts, Mono<WalFinding>> finding) {
        return repository
                .objects()
                .facts(object.name())
                .doOnNext(facts -> eachSegment.accept(object.name(), facts))
                .flatMap(finding)
                .onErrorResume(
                        KeyAudit::isDamage,
                        damage -> Mono.just(new WalFinding(
                                segment,
                                object.modified(),
                                otherwise,
                                List.of(),
                                List.of(),
                                KeyAudit.message(object.name(), damage))));
    }

    private Mono<WalFinding> plain(StoredObject object, CatalogName.Segment name, Facts facts) {
        Instant archived = KeyAudit.written(object.name(), facts);
        KeyChanges told = KeyChanges.of(facts).orElse(null);
        if (told == null) {
            return Mono.just(plain(name.segment(), archived, List.of()));
        }
        return (told.extent() == KeyChanges.Extent.ALL ? Mono.just(told.changes()) : replayed(name, facts, told))
                .map(changes -> plain(name.segment(), archived, logged(name, archived, facts, changes)));
    }

    /**
     * Reads the changes from the WAL itself, if there were too many for the facts, or if the last one continues in the next
     * segment.
     */
    private Mono<List<KeyChange>> replayed(CatalogName.Segment name, Facts facts, KeyChanges told) {
        WalSegmentSize size =
                new WalSegmentSize((int) facts.whole("segmentSize").orElse(0));
        Lsn start = name.segment().start(size);
        return new KeysOfReplay(repository.objects(), name.system(), size)
                .between(TimelineHistory.none(name.segment().timeline()), start, start.plus(size.bytes()))
                .map(more -> {
                    if (!more.unread().isEmpty()) {
                        throw new IntegrityFailed(name.objectName()
                                + " has more changes of pg_tde's keys than its metadata lists, and cannot be read");
                    }
                    return Stream.concat(told.changes().stream(), more.changes().stream())
                            .distinct()
                            .sorted(Comparator.comparing(KeyChange::lsn))
                            .toList();
                });
    }

    private List<LoggedChange> logged(
            CatalogName.Segment name, Instant archived, Facts facts, List<KeyChange> changes) {
        List<LoggedChange> logged = new ArrayList<>();
        for (KeyChange change : changes) {
            logged.add(new LoggedChange(
                    name.segment().timeline(),
                    archived,
                    facts.text("node").orElse(""),
                    change,
                    captured.keys().of(change)));
        }
        return logged;
    }

    private static WalFinding plain(WalSegmentName segment, Instant archived, List<LoggedChange> changes) {
        return new WalFinding(segment, archived, Reading.PLAIN, List.of(), changes, null);
    }

    private WalFinding asFound(StoredObject object, CatalogName.AsFound name, Facts facts) {
        Instant archived = KeyAudit.written(object.name(), facts);
        String capture = facts.text("tdeCapture").orElse("");
        Capture found = CaptureName.isValid(capture)
                ? captured.sound(name.node(), new CaptureName(capture)).orElse(null)
                : null;
        if (found == null || !found.principals().containsKey(TdeFiles.WAL_KEYS)) {
            return new WalFinding(
                    name.segment(),
                    archived,
                    Reading.UNKNOWN,
                    List.of(),
                    List.of(),
                    object.name() + " was encrypted with keys of capture \"" + capture
                            + "\", which is missing or cannot be decrypted");
        }
        ObjectName partial = facts.json().has("partial") ? object.name() : null;
        return captured.keepsWalKeys(found)
                ? new WalFinding(name.segment(), archived, Reading.KEPT_KEYS, List.of(), List.of(), partial, null)
                : new WalFinding(
                        name.segment(), archived, Reading.PRINCIPAL_KEY, captured.walKeys(found), List.of(), null);
    }
}
