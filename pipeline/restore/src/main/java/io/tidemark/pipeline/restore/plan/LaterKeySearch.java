package io.tidemark.pipeline.restore.plan;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.sequential;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.pipeline.keys.tde.CaptureReader;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.replay.KeyChange;
import io.tidemark.pipeline.keys.tde.replay.KeysOfReplay;
import io.tidemark.pipeline.keys.tde.replay.ReplayedKeys;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StoredSegments;
import io.tidemark.pipeline.restore.draft.Draft;
import io.tidemark.pipeline.restore.history.Restorable;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.tde.LaterKeyFiles;
import io.tidemark.pipeline.restore.unarchived.UnarchivedWal;
import io.tidemark.sinks.ObjectMissing;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Finds out what happened to pg_tde between the backup and the target: in the WAL, in later captures, and in the old cluster. */
final class LaterKeySearch {
    /** The newest captures have the providers that work today, perhaps in a later system. Those in between are in the WAL. */
    private static final int MOST_CAPTURES = 16;

    private final Destination destination;
    private final Draft draft;
    private final WalSegmentSize size;
    private final StoredSegments stored;
    private final UnarchivedWal unarchived;
    private final CaptureReader captures;
    private final Mono<TdeFiles> present;

    /** @param present the key files that the origin has now */
    LaterKeySearch(Destination destination, Draft draft, Mono<TdeFiles> present) {
        this.present = present;
        this.destination = destination;
        this.draft = draft;
        this.size = draft.segmentSize();
        this.stored = draft.log().stored();
        this.unarchived = draft.system().unarchived();
        this.captures =
                new CaptureReader(draft.source().objects(), draft.system().system());
    }

    /** Returns whether the repository has any key files of pg_tde. This costs a cluster without pg_tde one request. */
    boolean hasCaptures() {
        return await(captures.all().hasElements());
    }

    /** Returns the position after the last record that recovery reads. */
    Lsn end() {
        return draft.replayEnd();
    }

    /** Searches all WAL that recovery replays. */
    ReplayedKeys inAllWal() {
        return since(draft.backup().redo());
    }

    /** Searches only the WAL from the first segment on that the repository does not have. */
    ReplayedKeys inOldWal() {
        WalSegmentName archived = draft.archivedThrough();
        return since(archived == null ? draft.backup().redo() : archived.end(size));
    }

    /** The restored {@code pg_wal} also gets old segments after the target, and must not have them in plain. */
    private ReplayedKeys since(Lsn from) {
        ReplayedKeys found = draft.wal().through() == null
                ? ReplayedKeys.NONE
                : await(new KeysOfReplay(draft.log().indexed(), size, unarchived)
                        .between(draft.path().history(), from, end()));
        return found.orEncrypted(unarchived.firstEncrypted());
    }

    /** @param inBackup the key files of a backup that has no capture */
    LaterKeyFiles files(ReplayedKeys replay, TdeFiles inBackup) {
        WalSegmentName through = draft.wal().through();
        boolean replaces = destination.lineage() == Destination.Lineage.SAME_CLUSTER;
        var found = await(Mono.zip(
                at(replay.encrypted()),
                at(through == null ? null : draft.path().segmentAt(end().plus(-1), size)),
                at(replaces ? through : null)));
        return new LaterKeyFiles(
                inBackup,
                found.getT1(),
                found.getT2(),
                replaces ? List.of(unarchived.keyFilesOfCluster(), found.getT3()) : List.of(found.getT2()),
                replay,
                providers(replay),
                draft.backup().timeline(),
                draft.path().timeline());
    }

    private LaterKeyFiles.Providers providers(ReplayedKeys replay) {
        KeysOfReplay wal = new KeysOfReplay(draft.log().indexed(), size, unarchived);
        TimelineHistory history = draft.path().history();
        Flux<TdeFiles> newest = Mono.defer(() -> sequential(() -> Restorable.of(draft.source())))
                .flatMapIterable(systems -> systems)
                .transform(inTurn(system -> new CaptureReader(draft.source().objects(), system.system()).all(), 1))
                .sort(Comparator.comparing(
                                (CatalogName.Capture one) -> one.capture().time())
                        .reversed())
                .take(MOST_CAPTURES)
                .transform(inTurn(
                        one -> new CaptureReader(draft.source().objects(), one.system())
                                .files(one.node(), one.capture())
                                .onErrorComplete(Unreadable::isAboutOneObject),
                        1));
        Mono<Map<KeyChange, ProviderFile.Provider>> beyond = Mono.defer(
                        () -> wal.between(history, end(), draft.walEnd()))
                .flatMap(later -> wal.providers(history, later.changes())
                        .map(written -> later.changes().stream()
                                .filter(change -> written.containsKey(change.lsn()))
                                .collect(Collectors.toMap(change -> change, change -> written.get(change.lsn())))));
        return new LaterKeyFiles.Providers(
                await(wal.providers(history, replay.changes())), present.concatWith(newest), beyond);
    }

    /** Emits the key files that the server had when it archived a segment; none if they are not known. */
    private Mono<TdeFiles> at(@Nullable WalSegmentName segment) {
        if (segment == null) {
            return Mono.just(TdeFiles.none());
        }
        return Mono.justOrEmpty(unarchived.keyFilesOf(segment))
                .switchIfEmpty(stored.find(segment)
                        .flatMap(form ->
                                form.isStreamed() ? atStreamed(segment, form.facts()) : captures.filesAt(form.facts())))
                .map(files -> files.within(TdeFiles.Scope.WAL))
                .onErrorComplete(Unreadable::isAboutOneObject)
                .defaultIfEmpty(TdeFiles.none());
    }

    /** The receiver cannot see key files. The last capture before a piece counts, of the node that has archived the last segment before it. */
    private Mono<TdeFiles> atStreamed(WalSegmentName segment, Facts piece) {
        return Flux.fromStream(() -> Stream.iterate(
                        segment.start(size),
                        draft.wal().first().start(size)::isBefore,
                        start -> start.plus(-size.bytes())))
                .transform(inTurn(
                        start -> stored.find(draft.path().segmentAt(start.plus(-1), size))
                                .onErrorComplete(ObjectMissing.class),
                        1))
                .filter(form -> !form.isStreamed())
                .next()
                .flatMap(archived -> Mono.justOrEmpty(archived.facts().text("node")))
                .flatMap(node -> captures.filesAt(piece.with("node", node)));
    }
}
