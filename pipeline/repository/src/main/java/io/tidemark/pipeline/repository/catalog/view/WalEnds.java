package io.tidemark.pipeline.repository.catalog.view;

import static io.tidemark.pipeline.base.control.Await.awaitEach;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.log.ListedWal;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.spans.SegmentRuns;
import io.tidemark.pipeline.repository.catalog.spans.StreamedWal;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.timeline.Timelines;
import io.tidemark.pipeline.repository.catalog.timeline.WalReach;
import io.tidemark.sinks.ObjectStore;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Says where the WAL ends, for callers that cannot afford a listing of all of it. The rules are those of {@link WalView}. The methods block. */
public record WalEnds(ArchivedLog log) {

    public WalEnds(SealedObjects objects, SystemIdentifier system, WalSegmentSize size) {
        this(new ArchivedLog(objects, system, size));
    }

    /**
     * Returns what {@link WalView#spans} does.
     *
     * @param named the timeline that the user has asked for; null for the newest one that is not abandoned
     */
    public List<LogSpan> spans(@Nullable TimelineId named) {
        return spans(log.listEnds(null), named);
    }

    /** Returns the spans of a segment's timeline and of the later ones. The WAL before that segment is not listed. */
    public List<LogSpan> spansFrom(WalSegmentName segment) {
        return spans(log.listEnds(segment), null);
    }

    private List<LogSpan> spans(ListedWal listed, @Nullable TimelineId named) {
        Inventory system = Inventory.of(log, listed);
        boolean hasPartial = !listed.mayBePartial().timelines().isEmpty();
        Map<TimelineId, StoredHistory> histories = new TreeMap<>();
        if (hasPartial || !listed.streamed().isEmpty()) {
            awaitEach(
                    StoredHistory.allAfter(log.objects(), log.system(), TimelineId.FIRST),
                    history -> histories.put(history.timeline(), new StoredHistory(history, null)));
        }
        Set<TimelineId> unwanted = named != null
                ? histories.keySet().stream()
                        .filter(one -> one.compareTo(named) > 0)
                        .collect(Collectors.toSet())
                : hasPartial ? system.marks().abandoned() : Set.of();
        Timelines timelines =
                new Timelines(histories, listed.segments(), List.of(), log.segmentSize()).withAbandoned(unwanted);
        ReadableWal.addTo(timelines, system, timelines.histories(), any -> false);
        return ReadableWal.extents(timelines, listed.streamed());
    }

    /** Returns how far archived and streamed WAL leads along a path without a gap, from a position that it is known to reach. */
    public Lsn reach(TimelinePath path, Lsn known) {
        WalSegmentSize size = log.segmentSize();
        List<WalSegmentName> firsts = path.legs().stream()
                .filter(leg -> leg.end() == null || leg.end().isAfter(known))
                .map(leg -> WalSegmentName.of(leg.timeline(), Collections.max(List.of(known, leg.begin())), size))
                .toList();
        ListedWal listed = ListedWal.tail(log.objects().store(), log.system(), firsts, new StreamedWal(), size);
        SegmentRuns wal = listed.segments().copy();
        listed.streamed()
                .addTo(wal, size, listed.segments()::contains, List.of(path.history()), List.of(path.history()));
        return Collections.max(
                List.of(known, WalReach.along(path, known, size, wal).lastPosition(size)));
    }

    /** Lists the WAL that has come since an inventory was read. Only the two newest timelines that are not abandoned grow: one may be a trial. */
    public static ListedWal tail(ObjectStore store, Inventory system, WalSegmentSize size) {
        NavigableSet<TimelineId> all = system.segments().timelines();
        all.addAll(system.histories());
        all.add(TimelineId.FIRST);
        all.removeAll(system.marks().abandoned());
        List<WalSegmentName> lasts = all.descendingSet().stream()
                .limit(2)
                .map(timeline -> system.segments()
                        .extent(timeline)
                        .map(LogSpan::last)
                        .filter(last -> last.fits(size))
                        .orElse(new WalSegmentName(timeline, 0, 0)))
                .toList();
        return ListedWal.tail(store, system.system(), lasts, system.streamed(), size);
    }
}
