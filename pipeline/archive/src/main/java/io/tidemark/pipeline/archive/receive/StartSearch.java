package io.tidemark.pipeline.archive.receive;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StreamedSegments;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds where a stream must begin so that it leaves no hole. The slot alone does not tell: it may be new, as after a failover, or
 * it may have kept much WAL that has been archived since.
 */
record StartSearch(Primary primary, Targets targets) {
    /** How many segments before the slot's position are looked at. */
    private static final int MOST_STEPS_BACK = 64;

    /**
     * What the repositories have of the segment with which a stream begins.
     *
     * @param stored every repository has the segment up to here
     * @param known the last piece of each repository, by its position. The server must send the same WAL again
     */
    record Start(WalSegmentName segment, Lsn stored, List<Map.Entry<Lsn, ByteBuffer>> known) {}

    /** Returns the start of the first segment that a repository lacks. */
    Lsn firstLacking(Lsn slot) {
        int bytes = primary.size().bytes();
        Lsn kept = slot.alignedDown(bytes);
        Lsn first = kept;
        List<ArchiveLookup> archives = streamed().map(ArchiveLookup::new).toList();
        // Without any stored WAL before the slot, the archive itself is new, and there is no hole to fill.
        for (int steps = 1; steps <= MOST_STEPS_BACK && kept.value() > (long) steps * bytes; steps++) {
            if (isStored(archives, kept.plus((long) -steps * bytes))) {
                first = kept.plus((1L - steps) * bytes);
                break;
            }
        }
        return firstLackingFrom(primary.afterNamesakes(first, targets));
    }

    /** Does the same without going back. */
    Lsn firstLackingFrom(Lsn segmentStart) {
        Lsn first = segmentStart;
        List<ArchiveLookup> archives = streamed().map(ArchiveLookup::new).toList();
        while (first.isBefore(primary.flushed().alignedDown(primary.size().bytes())) && isStored(archives, first)) {
            first = first.plus(primary.size().bytes());
        }
        return first;
    }

    private boolean isStored(List<ArchiveLookup> archives, Lsn position) {
        WalSegmentName segment = primary.segmentAt(position);
        return archives.stream()
                .allMatch(one -> one.has(segment)
                        || await(one.streamed().coverWithin(segment, primary.size()))
                                .isWhole());
    }

    private Stream<StreamedSegments> streamed() {
        return targets.all().stream().map(repository -> new StreamedSegments(repository.objects(), primary.system()));
    }

    /** If a last piece is corrupt, the whole segment is stored again. */
    Start in(Lsn segmentStart) {
        WalSegmentName segment = primary.segmentAt(segmentStart);
        List<Map.Entry<Lsn, ByteBuffer>> known = new ArrayList<>();
        Lsn stored = segment.end(primary.size());
        for (StreamedSegments one : streamed().toList()) {
            StreamedSegments.Cover cover = await(one.coverWithin(segment, primary.size()));
            Optional<ByteBuffer> last =
                    cover.pieces().isEmpty() || !cover.last().timeline().equals(segment.timeline())
                            ? Optional.empty()
                            : awaitOptional(one.read(cover.last()).onErrorComplete(Unreadable::isDamagedOrMissing));
            last.ifPresent(wal -> known.add(Map.entry(cover.last().start(), wal)));
            stored = Collections.min(List.of(stored, last.isPresent() ? cover.end() : segmentStart));
        }
        return new Start(segment, stored, known);
    }
}
