package io.tidemark.pipeline.repository.catalog.view;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static java.util.Objects.requireNonNullElse;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.postgres.wal.WalPageHeader;
import io.tidemark.pipeline.postgres.wal.WalReader;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.EndRecord;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.log.ListedWal;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.segments.PartialSegments;
import io.tidemark.pipeline.repository.catalog.segments.StoredSegments;
import io.tidemark.pipeline.repository.catalog.segments.StreamedSegments;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.sinks.ObjectStore;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Looks for commits after a position, such as a standby's, in one repository. The names of objects say how far the WAL reaches, and need no key. WAL that
 * cannot be read may have commits. A prepared transaction counts as one. For one search, on a thread that may wait.
 */
public final class CommitsAfter {

    private final SystemIdentifier system;
    private final WalSegmentSize size;
    private final Lsn position;
    private final Map<TimelineId, Lsn> ends = new TreeMap<>();
    private final Map<TimelineId, Lsn> streamedEnds = new TreeMap<>();
    private volatile Lsn reach = Lsn.INVALID;
    private int segmentsToCount;
    private long count;
    private boolean isCountComplete = true;
    private @Nullable Instant latest;

    /** @param segmentsToCount how many segments are read from the first commit on */
    public CommitsAfter(SystemIdentifier system, WalSegmentSize size, Lsn position, int segmentsToCount) {

        this.system = system;
        this.size = size;
        this.position = position;
        this.segmentsToCount = segmentsToCount;
    }

    /** Returns whether there is later WAL.  */
    public boolean list(ObjectStore store, TimelinePath path) {
        for (TimelinePath.Leg leg : path.legs()) {
            Lsn left = requireNonNullElse(leg.end(), LogSpan.END);
            if (!left.isAfter(position)) {
                continue;
            }
            ListedWal listed = ListedWal.from(store, system, WalSegmentName.of(leg.timeline(), position, size), size);
            Lsn end = listed.end(leg.timeline(), size);
            streamedEnds.put(
                    leg.timeline(),
                    Collections.max(List.of(position, listed.streamed().end(leg.timeline()))));
            if (end.isAfter(position)) {
                reach = Collections.min(List.of(end, left));
                ends.put(leg.timeline(), reach);
            }
        }
        return reach.isValid();
    }

    /** Reads the listed WAL. Empty if it has no commit. Fails if a part of it is missing or cannot be read. */
    public Optional<Found> read(SealedObjects objects, TimelinePath path) {
        Lsn from = position;
        for (Map.Entry<TimelineId, Lsn> leg : ends.entrySet()) {
            Lsn to = usableEnd(objects, leg.getKey(), leg.getValue());
            Stretch stretch = new Stretch(objects, path, leg.getKey(), from, to);
            // A commit may begin in the segment before.
            if (to.isAfter(from)
                    && !stretch.readFrom(from)
                    && count == 0
                    && !stretch.readFrom(from.plus(-size.bytes()))
                    && count == 0) {
                throw new IntegrityFailed("the record at " + from + " was not found");
            }
            from = Collections.max(List.of(from, to));
        }
        return count == 0 ? Optional.empty() : Optional.of(new Found(count, isCountComplete, latest));
    }

    /**
     * @param isComplete false if there may be more
     * @param latest the time of the last commit that was read; null if none has one
     */
    public record Found(
            long count, boolean isComplete, @Nullable Instant latest) {}

    /** The name of a {@code .partial} file does not say where its WAL ends. It counts up to the last branch point, which needs no key of pg_tde. */
    private Lsn usableEnd(SealedObjects objects, TimelineId timeline, Lsn listed) {
        WalSegmentName last = WalSegmentName.of(timeline, listed.plus(-1), size);
        PartialSegments files = new PartialSegments(objects, system, size);
        if (!listed.equals(last.end(size)) || !await(files.hasOnlyPartial(last))) {
            return listed;
        }
        Lsn branch = awaitOptional(files.lastBranchPoint(timeline))
                .orElseThrow(() -> PartialSegments.withoutBranchPoint(last));
        return Collections.max(List.of(
                Collections.min(List.of(branch, listed)),
                last.start(size),
                streamedEnds.getOrDefault(timeline, position)));
    }

    public Lsn position() {
        return position;
    }

    /** Returns up to where WAL was listed so far; 0/0 if there is none after the position. May be called from any thread. */
    public Lsn reach() {
        return reach;
    }

    /** The WAL of one timeline between two positions. */
    private final class Stretch {
        private final SealedObjects objects;
        private final TimelinePath path;
        private final TimelineId timeline;
        private final Lsn from;
        private final Lsn to;
        private boolean hasFirstRecord;

        Stretch(SealedObjects objects, TimelinePath path, TimelineId timeline, Lsn from, Lsn to) {
            this.objects = objects;
            this.path = path;
            this.timeline = timeline;
            this.from = from;
            this.to = to;
        }

        /** Reads from the segment with this position on, and returns whether that was early enough to see the first record. */
        boolean readFrom(Lsn begin) {
            StoredSegments stored = new StoredSegments(objects, system).withUnfinished(size, path.history());
            WalReader reader = new WalReader(segment(begin), path.history(), this::add);
            for (Lsn at = begin.alignedDown(size.bytes()); at.isBefore(to); at = at.plus(size.bytes())) {
                if (count > 0 && (--segmentsToCount <= 0 || reader.end().isPresent())) {
                    isCountComplete = false;
                    return true;
                }
                if (reader.end().isPresent()) {
                    throw new IntegrityFailed(reader.finish().why());
                }
                awaitDone(Buffers.each(stored.content(segment(at), size), buffer -> reader.feed(buffer.nioBuffer())));
            }
            // Zeros stand for a missing piece too, and look like the end of the WAL.
            WalSegmentName last = segment(to.plus(-1));
            Lsn covered = await(new StreamedSegments(objects, system).coverWithin(last, size))
                    .end();
            if (covered.isBefore(to) && await(stored.find(last)).isStreamed()) {
                throw new IntegrityFailed("the streamed WAL after " + covered + " is missing");
            }
            return hasFirstRecord;
        }

        private WalSegmentName segment(Lsn at) {
            return Collections.min(List.of(path.segmentAt(at, size), WalSegmentName.of(timeline, at, size)));
        }

        private void add(WalRecord record) {
            hasFirstRecord |= !record.start().lsn().isAfter(from.plus(WalPageHeader.LONG_BYTES));
            if (record.end().isAfter(from) && record.start().lsn().isBefore(to) && EndRecord.mustNotBeLost(record)) {
                EndRecord.commit(record).ifPresent(commit -> latest = commit.time());
                count++;
            }
        }
    }
}
