package io.tidemark.pipeline.repository.catalog.log;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.sinks.InTurn.inTurn;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.StreamPiece;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.pieces.PieceNames;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.spans.SegmentRuns;
import io.tidemark.pipeline.repository.catalog.spans.StreamedWal;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoredObject;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * What a listing has shown of the WAL. The index never says which segments exist; it only describes those that are listed. No listing needs a key.
 *
 * <p>Pieces are deleted after their segment was archived. So each listing takes the pieces first, and no WAL slips between the two.
 *
 * @param segments complete ones in any form, and all that pg_tde still encrypts
 * @param mayBePartial those with a {@code .partial} file, and those that are stored only under pg_tde's encryption
 */
public record ListedWal(SegmentRuns segments, SegmentRuns mayBePartial, StreamedWal streamed, WalVersions versions) {

    /** Segments are archived side by side, so the next directory may begin when one still lacks so many. */
    private static final int NEARLY_FULL = 16;

    private ListedWal(StreamedWal streamed) {
        this(new SegmentRuns(), new SegmentRuns(), streamed, new WalVersions());
    }

    /** Lists the objects whose names begin with one of the prefixes. */
    static Mono<ListedWal> of(ObjectStore store, List<String> prefixes, StreamedWal streamed) {
        return Flux.fromIterable(prefixes)
                .transform(inTurn(store::list, 1))
                .collect(() -> new ListedWal(streamed), ListedWal::add);
    }

    /** Lists all WAL of a segment's timeline from that segment on. Earlier segments of its directory come too. Blocks. */
    public static ListedWal from(
            ObjectStore store, SystemIdentifier system, WalSegmentName first, WalSegmentSize size) {
        ListedWal listed =
                new ListedWal(streamed(new PieceNames(store, system).pieces(first.timeline(), first.start(size))));
        listed.addAll(
                store.list(ObjectNames.walPrefix(system, first.timeline()), ObjectNames.runPrefix(system, first)));
        return listed.fitting(size);
    }

    /**
     * Lists the first segment and the last directories of each timeline, which the index knows. Blocks.
     *
     * @param near if not null, earlier timelines are left out, and the ends are sought from this segment on
     */
    static ListedWal ends(ArchivedLog log, @Nullable WalSegmentName near) {
        ObjectStore store = log.objects().store();
        ListedWal listed = new ListedWal(streamed(new PieceNames(store, log.system()).pieces()));
        for (TimelineId timeline : awaitList(StoredHistory.timelinesAfter(log.objects(), log.system(), null)
                .filter(one -> near == null || one.compareTo(near.timeline()) >= 0))) {
            String prefix = ObjectNames.walPrefix(log.system(), timeline);
            String after = near != null
                    ? ObjectNames.runPrefix(log.system(), near.withTimeline(timeline))
                    : LogIndex.lastRun(await(log.index().of(timeline)))
                            .map(prefix::concat)
                            .orElse("");
            listed.addAll(store.list(prefix, after));
            // Nothing is found if the last segments in the index have expired.
            boolean hasEnd =
                    listed.fitting(log.segmentSize()).segments.extent(timeline).isPresent();
            if (!after.isEmpty()) {
                listed.addAll(store.list(prefix).takeUntil(object -> hasEnd && isSegment(object, log.segmentSize())));
            }
        }
        return listed.fitting(log.segmentSize());
    }

    private static boolean isSegment(StoredObject object, WalSegmentSize size) {
        WalSegmentName segment = ObjectNames.archivedSegment(object.name());
        return segment != null && segment.fits(size);
    }

    /**
     * Lists where new WAL appears, by a few short listings that every kind of store can do. It does not see WAL after a long gap. Blocks.
     *
     * @param lasts for each timeline, the last segment that the caller knows. Segment 0 if it knows none
     * @param known the pieces of an earlier listing. The store may refuse to delete pieces, so not all are listed again
     */
    public static ListedWal tail(
            ObjectStore store,
            SystemIdentifier system,
            List<WalSegmentName> lasts,
            StreamedWal known,
            WalSegmentSize size) {
        PieceNames names = new PieceNames(store, system);
        List<StreamPiece> first = awaitList(names.pieces().take(PieceNames.FEW_PIECES));
        ListedWal listed = new ListedWal(streamed(Flux.fromIterable(first)));
        List<WalSegmentName> ends = lasts.stream()
                .map(last -> listed.follow(store, system, last, size))
                .toList();
        return first.size() < PieceNames.FEW_PIECES
                ? listed
                : new ListedWal(
                        listed.segments,
                        listed.mayBePartial,
                        known.before(ends, size)
                                .and(streamed(Flux.fromIterable(ends)
                                        .transform(inTurn(end -> names.piecesFrom(end, size), 1)))),
                        listed.versions);
    }

    /** Lists one directory after the other, and returns the segment after the last archived one. */
    private WalSegmentName follow(
            ObjectStore store, SystemIdentifier system, WalSegmentName known, WalSegmentSize size) {
        boolean isUnknown = !known.start(size).isValid();
        for (WalSegmentName in = known; ; in = new WalSegmentName(in.timeline(), in.log() + 1, 0)) {
            addAll(store.list(
                    isUnknown ? ObjectNames.walPrefix(system, in.timeline()) : ObjectNames.runPrefix(system, in)));
            WalSegmentName last = fitting(size)
                    .segments
                    .extent(in.timeline())
                    .map(LogSpan::last)
                    .orElse(null);
            if (last == null) {
                return known;
            }
            if (isUnknown || last.log() != in.log() || last.segment() < size.segmentsPerLogId() - NEARLY_FULL) {
                return last.next(size);
            }
        }
    }

    private static StreamedWal streamed(Flux<StreamPiece> pieces) {
        return await(pieces.collect(StreamedWal::new, StreamedWal::add));
    }

    private void addAll(Flux<StoredObject> objects) {
        awaitDone(objects.doOnNext(this::add));
    }

    private void add(StoredObject object) {
        ObjectNames.parse(object.name()).ifPresent(name -> {
            // The normal name of a segment comes before its other ones.
            if (name.mayBePartial() && !segments.contains(requireNonNull(name.walSegment()))) {
                mayBePartial.add(name.walSegment(), 0);
            }
            if (name.isArchivedSegment()) {
                segments.add(requireNonNull(name.walSegment()), 0);
                versions.add(name, object);
            }
        });
    }

    private ListedWal fitting(WalSegmentSize size) {
        segments.leaveOut(size);
        mayBePartial.leaveOut(size);
        return this;
    }

    /** Returns up to where the names of a timeline's objects promise WAL; 0/0 if it has none. */
    public Lsn end(TimelineId timeline, WalSegmentSize size) {
        return Stream.of(segments, mayBePartial)
                .flatMap(runs -> runs.extent(timeline).stream())
                .map(span -> span.last().end(size))
                .reduce(streamed.end(timeline), BinaryOperator.maxBy(Lsn::compareTo));
    }

    /** Returns how many segments are archived in any form. */
    public long count(WalSegmentSize size) {
        return segments.names(size).count() + mayBePartial.names(size).count();
    }

    /** Whether another listing has shown the same WAL. */
    public boolean isSameAs(ListedWal other, WalSegmentSize size) {
        return segments.spans(size).equals(other.segments.spans(size))
                && mayBePartial.spans(size).equals(other.mayBePartial.spans(size))
                && streamed.isSameAs(other.streamed);
    }

    /** Whether any of these segments is archived, or may come from pieces or from a {@code .partial} file of any timeline. */
    boolean hasAny(LogSpan span, WalSegmentSize size) {
        return segments.count(span) > 0
                || mayBePartial.timelines().stream()
                        .anyMatch(timeline -> mayBePartial.count(new LogSpan(
                                        span.first().withTimeline(timeline),
                                        span.last().withTimeline(timeline)))
                                > 0)
                || streamed.touches(span.first().start(size), span.last().end(size));
    }
}
