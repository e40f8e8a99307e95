package io.tidemark.pipeline.archive.receive;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.segments.StreamedSegments;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.StoredObject;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import reactor.core.publisher.Flux;

/**
 * Deletes the pieces of archived segments in one repository. It lists all pieces only a few times a day, and otherwise looks at the segments that
 * are known to have some.
 */
final class PieceSweep {
    static final Duration EVERY = Duration.ofMinutes(1);

    private static final int ROUNDS_BETWEEN_LISTINGS = 12 * 60;
    /** A segment that is still not archived after so many rounds, like the last one of a timeline, is then looked for only that often. */
    private static final int PATIENT_ROUNDS = 30;

    private static final int ROUNDS_AFTER_A_REFUSAL = 60;
    private static final int DELETIONS_AT_ONCE = 4;

    private final Repository repository;
    private final StreamedSegments streamed;
    private final WalSegmentSize size;
    private final EventLog events;
    /** The segments with pieces, each with the round in which it was added. */
    private final Map<WalSegmentName, Integer> waiting = new ConcurrentSkipListMap<>();

    private final AtomicInteger rounds = new AtomicInteger();
    private volatile int nextListing;
    private volatile boolean mayDelete = true;

    PieceSweep(Repository repository, SystemIdentifier system, WalSegmentSize size, EventLog events) {
        this.repository = repository;
        this.streamed = new StreamedSegments(repository.objects(), system);
        this.size = size;
        this.events = events;
    }

    /** Says that all pieces of a segment are stored. Any thread may call this. */
    void finished(WalSegmentName segment) {
        if (mayDelete) {
            waiting.put(segment, rounds.get());
        }
    }

    /** Does one round, and takes up a rotated key. */
    void run() {
        awaitDone(repository.keyring().refresh());

        int round = rounds.incrementAndGet();
        try {
            if (round >= nextListing) {
                nextListing = round + PATIENT_ROUNDS;
                sweepAll(round);
                nextListing = round + ROUNDS_BETWEEN_LISTINGS;
                mayDelete = true;
            } else {
                sweepWaiting(round);
            }
        } catch (AccessRefused | StoreUnsuitable refused) {
            // Somebody may grant the right later, and a store may refuse only for a while.
            nextListing = round + ROUNDS_AFTER_A_REFUSAL;
            waiting.clear();
            if (mayDelete) {
                events.report(Event.of(ReceiveEvent.PIECES_STAY).with("repository", repository.name()));
            }
            mayDelete = false;
        }
    }

    private void sweepAll(int round) {
        waiting.clear();
        delete(streamed.objectsOf(
                        size,
                        segment -> streamed.isArchived(segment).doOnNext(archived -> {
                            if (!archived) {
                                waiting.putIfAbsent(segment, round);
                            }
                        }))
                .map(StoredObject::name));
    }

    private void sweepWaiting(int round) {
        ArchiveLookup archive = new ArchiveLookup(streamed);
        waiting.forEach((segment, since) -> {
            if ((round - since < PATIENT_ROUNDS || round % PATIENT_ROUNDS == 0) && archive.has(segment)) {
                delete(streamed.names().namesIn(segment, size));
                waiting.remove(segment, since);
            }
        });
    }

    private void delete(Flux<ObjectName> pieces) {
        awaitDone(pieces.buffer(repository.store().deletedAtOnce())
                .transform(sideBySide(repository.store()::deleteAll, DELETIONS_AT_ONCE, 1)));
    }
}
