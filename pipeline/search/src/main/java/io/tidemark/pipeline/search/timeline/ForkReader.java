package io.tidemark.pipeline.search.timeline;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.postgres.wal.TimelineHistory.Ancestor;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.postgres.wal.log.LogInspector;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.log.SegmentLog;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.timeline.Timelines;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Fork;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectMissing;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds out when a server was promoted, and the last moment of the parent timeline that belongs to the new one. Both can be read from the new
 * timeline's first segment, because it begins with a copy of the WAL that the two timelines share.
 */
record ForkReader(ArchivedLog log, Timelines timelines, TimelineId timeline, Ancestor left) {

    /** @param begin the segment that contains the beginning of the timeline */
    Optional<Fork> fork(WalSegmentName begin) {
        try {
            SegmentLog segment = await(log.of(begin));
            Instant promoted = segment.facts().newTimelines().stream()
                    .filter(begun -> begun.timeline().equals(timeline))
                    .map(LogFacts.NewTimeline::time)
                    .findFirst()
                    .orElse(segment.archived());
            Instant shared = lastShared(segment)
                    .or(this::lastOfParent)
                    .filter(promoted::isAfter)
                    .orElse(promoted);
            return Optional.of(new Fork(left.timeline(), left.end(), shared, promoted));
        } catch (ObjectMissing | KeysFailed unknown) {
            return Optional.empty();
        } catch (AccessRefused refused) {
            if (!refused.isAboutOneObject()) {
                throw refused;
            }
            return Optional.empty();
        }
    }

    /** Returns the last known moment before the fork in the segment. */
    private Optional<Instant> lastShared(SegmentLog segment) {
        LogFacts facts = segment.facts();
        // If the segment has commits of both timelines, only its records tell which commits are before the fork.
        if (facts.ends() != null && !isShared(facts.ends().last())) {
            LogInspector inspector = new LogInspector();
            awaitDone(log.records(segment.segment(), record -> {
                if (isShared(record.start().lsn())) {
                    inspector.accept(record);
                }
            }));
            facts = inspector.facts(List.of());
        }
        return Stream.concat(
                        Stream.ofNullable(facts.ends())
                                .filter(ends -> isShared(ends.last()))
                                .map(LogFacts.Ends::to),
                        facts.restorePoints().stream()
                                .filter(point -> isShared(point.lsn()))
                                .map(LogFacts.RestorePoint::time))
                .max(Comparator.naturalOrder());
    }

    private boolean isShared(Lsn lsn) {
        return lsn.isBefore(left.end());
    }

    private Optional<Instant> lastOfParent() {
        WalSegmentName shared = WalSegmentName.of(left.timeline(), left.end(), timelines.size());
        return timelines.runs(left.timeline()).stream()
                .filter(run -> run.first().compareTo(shared) < 0)
                .reduce((earlier, later) -> later)
                .map(run -> run.contains(shared) ? new LogSpan(run.first(), shared.previous(timelines.size())) : run)
                .flatMap(run -> awaitOptional(
                        log.search(List.of(run), LogSpan.Order.NEWEST_FIRST, facts -> facts.ends() != null)
                                .mapNotNull(segment -> segment.facts().ends())
                                .next()))
                .map(LogFacts.Ends::to);
    }
}
