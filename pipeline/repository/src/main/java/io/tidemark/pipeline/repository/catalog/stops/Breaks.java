package io.tidemark.pipeline.repository.catalog.stops;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.Seam;
import io.tidemark.pipeline.postgres.wal.WalPageHeader;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.log.LogQuestion;
import io.tidemark.pipeline.repository.catalog.log.SegmentLog;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.timeline.Timelines;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * Finds the segments that have the next name, but do not continue the segment before them. It compares the {@link Seam}s of all that a search
 * comes across: whole directories where the index describes them, and single segments elsewhere. Only the ends without a known neighbour are kept
 * for the next search.
 */
public final class Breaks {

    private final SortedSet<WalSegmentName> found = new TreeSet<>();
    private final Map<WalSegmentName, Seam> byFirst = new ConcurrentHashMap<>();
    private final Map<WalSegmentName, Seam> byLast = new ConcurrentHashMap<>();

    /** Returns the first break in the WAL that a recovery replays. Segments whose metadata has no seam are read, and the index keeps the result. */
    public static Optional<WalSegmentName> first(ArchivedLog log, Timelines timelines, List<LogSpan> way) {
        Breaks breaks = new Breaks();
        for (LogSpan span : way) {
            LogQuestion mayHide =
                    facts -> breaks.mayHide(span.timeline(), facts, log.segmentSize()) || facts.lacksSeam();
            awaitDone(log.withSeams().forwards(List.of(span), mayHide));
        }
        return breaks.settle(log.withSeams(), timelines, way).stream().findFirst();
    }

    /** Notes what a search has come across, and returns whether it must look closer. Any thread may call this. */
    boolean mayHide(TimelineId timeline, LogFacts facts, WalSegmentSize size) {
        Seam seam = facts.seam();
        if (seam == null) {
            return facts.isCut(LogFacts.Part.CHECKPOINTS) || beginsWithCheckpoint(facts, size);
        }
        if (!seam.isBroken()) {
            byFirst.put(WalSegmentName.of(timeline, seam.start(), size), seam);
            byLast.put(WalSegmentName.of(timeline, seam.end().plus(-1), size), seam);
        }
        return seam.isBroken();
    }

    /** {@code pg_resetwal} writes such a segment, and so does each clean shutdown. */
    private static boolean beginsWithCheckpoint(LogFacts facts, WalSegmentSize size) {
        return facts.checkpoints().stream()
                .anyMatch(one -> one.lsn().equals(one.redo())
                        && one.lsn().equals(one.lsn().alignedDown(size.bytes()).plus(WalPageHeader.LONG_BYTES)));
    }

    /** Metadata up to version 1.4.0 has no seam, so the first record of such a segment is read. */
    void read(ArchivedLog log, SegmentLog segment) {
        if (segment.facts().seam() == null && beginsWithCheckpoint(segment.facts(), log.segmentSize())) {
            AtomicBoolean isAnew = new AtomicBoolean();
            awaitDone(log.recordsIfReadable(
                    segment.segment(),
                    record -> isAnew.compareAndSet(false, !record.previous().isValid()),
                    file -> false));
            if (isAnew.get()) {
                found.add(segment.segment());
            }
        }
    }

    /** Compares the neighbours, and returns all breaks within the searched WAL. */
    SortedSet<WalSegmentName> settle(ArchivedLog log, Timelines timelines, List<LogSpan> way) {
        Predicate<WalSegmentName> isReplayed =
                segment -> timelines.wal().contains(segment) && way.stream().anyMatch(span -> span.contains(segment));
        List<WalSegmentName> continued = new ArrayList<>();
        Map.copyOf(byFirst).forEach((first, seam) -> {
            if (!seam.start().isValid()) {
                return;
            }
            WalSegmentName before = timelines.before(first);
            boolean isOfParent = !before.timeline().equals(first.timeline());
            Seam earlier = byLast.get(before);
            if (earlier == null && isOfParent && isReplayed.test(before)) {
                // The parent has gone on, so its segment lies in the middle of a directory.
                earlier = awaitOptional(log.forwards(List.of(new LogSpan(before, before)), LogQuestion.ANYTHING)
                                .mapNotNull(one -> one.facts().seam())
                                .next())
                        .orElse(null);
            }
            if (seam.beginsAnew() || earlier != null && !earlier.isContinuedBy(seam)) {
                found.add(first);
            }
            if (earlier != null) {
                byFirst.remove(first);
                continued.add(before);
            }
        });
        continued.forEach(byLast::remove);
        SortedSet<WalSegmentName> within = new TreeSet<>(found);
        within.removeIf(segment -> !isReplayed.test(segment) || !isReplayed.test(timelines.before(segment)));
        return within;
    }

    /** Forgets the break before a segment. The caller has seen that this segment or the one before it was replaced. */
    void forget(WalSegmentName segment) {
        found.remove(segment);
    }
}
