package io.tidemark.pipeline.search.keys;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.keys.tde.replay.KeyChange;
import io.tidemark.pipeline.keys.tde.replay.KeyChanges;
import io.tidemark.pipeline.keys.tde.replay.KeysOfReplay;
import io.tidemark.pipeline.keys.tde.replay.ReplayedKeys;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.segments.StreamedSegments;
import io.tidemark.pipeline.repository.catalog.spans.StreamedWal;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import io.tidemark.sinks.ObjectName;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import reactor.core.publisher.Flux;

/**
 * Finds the changes of keys in WAL that no whole segment has: in streamed pieces, and in partial segments. A restore replays both,
 * and the server has made these changes, although no capture may show them yet. Blocks. One use.
 */
final class UnfinishedChanges {
    private final Repository repository;
    private final SystemIdentifier system;
    private final Captured captured;
    private final Consumer<String> doubts;
    private final List<LoggedChange> changes = new ArrayList<>();

    /** @param doubts is told what could not be read */
    UnfinishedChanges(Repository repository, SystemIdentifier system, Captured captured, Consumer<String> doubts) {
        this.repository = repository;
        this.system = system;
        this.captured = captured;
        this.doubts = doubts;
    }

    List<LoggedChange> changes() {
        return changes;
    }

    /** Reads the segments that are streamed and not archived. Call it before the archive is listed, so that none slips between. */
    void readStreamed() {
        StreamedSegments streamed = new StreamedSegments(repository.objects(), system);
        StreamedWal wal = new StreamedWal();
        awaitEach(streamed.names().pieces(), wal::add);
        if (wal.isEmpty()) {
            return;
        }
        WalSegmentSize size = awaitOptional(streamed.segmentSize()).orElse(null);
        if (size == null) {
            awaitOptional(streamed.names().pieces().next())
                    .ifPresent(
                            piece -> doubts.accept(piece.objectName() + " and all other streamed WAL cannot be read"));
            return;
        }
        for (StreamedWal.Part part : wal.parts(size, segment -> await(streamed.isArchived(segment)), List.of())) {
            WalSegmentName segment = part.segment();
            try {
                readStreamed(streamed, segment, size);
            } catch (RuntimeException failure) {
                // The pieces are deleted when their segment has been archived.
                if (!KeyAudit.isDamage(failure) || !await(streamed.isArchived(segment))) {
                    doubt("streamed WAL of segment " + segment, failure);
                }
            }
        }
    }

    private void readStreamed(StreamedSegments streamed, WalSegmentName segment, WalSegmentSize size) {
        StreamedSegments.Cover cover = await(streamed.coverWithin(segment, size));
        if (cover.pieces().isEmpty()) {
            return;
        }
        // The last record may end in the pieces of the next segment.
        Function<WalSegmentName, Flux<ByteBuf>> content = asked -> asked.equals(segment)
                ? streamed.content(cover)
                : streamed.coverWithin(asked, size).flatMapMany(streamed::content);
        for (KeyChange change : read(segment, size, content)) {
            ObjectName piece = cover.pieces().stream()
                    .filter(one -> one.end().isAfter(change.lsn()))
                    .findFirst()
                    .orElse(cover.last())
                    .objectName();
            add(segment, KeyAudit.written(piece, await(repository.objects().facts(piece))), "", change);
        }
    }

    /** Reads a partial segment. If it is still encrypted by pg_tde, the repository must have its internal keys. */
    void readPartial(ObjectName object, WalSegmentName segment) {
        try {
            Facts facts = await(repository.objects().facts(object));
            List<KeyChange> found = KeyChanges.of(facts)
                    .filter(told -> told.extent() == KeyChanges.Extent.ALL)
                    .map(KeyChanges::changes)
                    .orElseGet(() -> readPartial(object, segment, facts));
            for (KeyChange change : found) {
                add(segment, KeyAudit.written(object, facts), facts.text("node").orElse(""), change);
            }
        } catch (RuntimeException failure) {
            doubt(object.value(), failure);
        }
    }

    private List<KeyChange> readPartial(ObjectName object, WalSegmentName segment, Facts facts) {
        WalSegmentSize size = facts.segmentSize(object.value());
        Flux<ByteBuf> content = WalView.archived(repository.objects(), system)
                .partial(ObjectNames.parse(object).orElseThrow(), segment, size);
        return read(segment, size, asked -> asked.equals(segment) ? content : Flux.empty());
    }

    private List<KeyChange> read(
            WalSegmentName segment, WalSegmentSize size, Function<WalSegmentName, Flux<ByteBuf>> content) {
        KeysOfReplay.Unarchived wal = new KeysOfReplay.Unarchived() {
            @Override
            public boolean has(WalSegmentName asked) {
                return true;
            }

            @Override
            public Flux<ByteBuf> content(WalSegmentName asked) {
                return content.apply(asked);
            }
        };
        TimelineHistory history = await(StoredHistory.orNone(repository.objects(), system, segment.timeline()));
        ReplayedKeys found = await(new KeysOfReplay(WalView.archived(repository.objects(), system), size, wal)
                .between(history, segment.start(size), segment.end(size)));
        if (!found.unread().isEmpty()) {
            throw new IntegrityFailed("it cannot be read, and may change pg_tde's keys");
        }
        return found.changes();
    }

    private void add(WalSegmentName segment, Instant stored, String node, KeyChange change) {
        KeyAudit.requireBounded(changes.size());
        changes.add(new LoggedChange(
                segment.timeline(), stored, node, change, captured.keys().of(change)));
    }

    private void doubt(String what, RuntimeException failure) {
        if (!KeyAudit.isDamage(failure)) {
            throw failure;
        }
        doubts.accept(what + ": " + failure.getMessage());
    }
}
