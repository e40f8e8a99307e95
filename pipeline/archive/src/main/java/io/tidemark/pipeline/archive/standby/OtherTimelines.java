package io.tidemark.pipeline.archive.standby;

import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static java.util.Objects.requireNonNullElse;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.log.Commits;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.view.WalEnds;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Lets {@code promote} recognise a standby that has missed a failover: it is past the fork, or its settings hold it on its timeline. */
public final class OtherTimelines {
    private OtherTimelines() {}

    /** A timeline whose commits have ended before those of the standby's was a trial or a mistake, and does not count. Blocks. */
    public static Optional<Lack> newerThan(StandbyState state, TimelinePath path, String repository, ArchivedLog log) {
        List<TimelineId> later = awaitList(StoredHistory.timelinesAfter(log.objects(), log.system(), path.timeline()));
        if (later.isEmpty()) {
            return Optional.empty();
        }
        for (TimelineId timeline : later) {
            if (awaitOptional(StoredHistory.orNone(log.objects(), log.system(), timeline)
                            .onErrorComplete(Unreadable::isAboutOneObject))
                    .isEmpty()) {
                return Optional.of(Lack.ofHistory(repository, timeline));
            }
        }
        Instant own = requireNonNullElse(state.lastCommit(), Instant.EPOCH);
        Lsn archived = state.replayed().plus(-log.segmentSize().bytes());
        for (LogSpan span :
                new WalEnds(log).spansFrom(WalSegmentName.of(path.timeline(), archived, log.segmentSize()))) {
            int order = span.timeline().compareTo(path.timeline());
            Instant last = order < 0
                    ? own
                    : Commits.last(log, span).map(Map.Entry::getValue).orElse(own);
            if (order > 0 && last.isAfter(own)) {
                return Optional.of(new Lack(
                        "repository \"" + repository + "\" has commits up to " + HostTime.exact(last) + " on timeline "
                                + span.timeline().number() + ", which this standby cannot follow",
                        LogSpan.END,
                        last));
            }
            own = Collections.max(List.of(own, last));
        }
        return Optional.empty();
    }
}
