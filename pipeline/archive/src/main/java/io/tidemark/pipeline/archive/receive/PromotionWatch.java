package io.tidemark.pipeline.archive.receive;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitList;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectName;
import java.time.Duration;
import java.util.List;

/** Notices that a server is no longer the primary. While nothing changes, most looks cost one request to each repository. */
final class PromotionWatch {
    static final Duration EVERY = Duration.ofSeconds(10);

    private static final int LOOKS_BETWEEN_MARKS = 6;
    /** A timeline can also appear below an abandoned one, and only a whole look finds that. */
    private static final int LOOKS_BETWEEN_WHOLE_ONES = 360;

    private final Targets targets;
    private final SystemIdentifier system;
    private final TimelineId timeline;
    private final String where;
    private TimelineId highest;
    private List<ObjectName> marks = List.of();
    private int looks;

    PromotionWatch(Targets targets, SystemIdentifier system, TimelineId timeline, String where) {
        this.targets = targets;
        this.system = system;
        this.timeline = timeline;
        this.where = where;
        this.highest = timeline;
    }

    /** Fails as {@link Targets#requireNewest} does. */
    void look() {
        List<ObjectName> now = looks++ % LOOKS_BETWEEN_MARKS == 0 ? listMarks() : marks;
        if (looks % LOOKS_BETWEEN_WHOLE_ONES == 0
                || !now.equals(marks)
                || targets.all().stream().anyMatch(this::hasNewTimeline)) {
            highest = targets.requireNewest(system, timeline, where);
            marks = now;
        }
    }

    private boolean hasNewTimeline(Repository repository) {
        return await(StoredHistory.timelinesAfter(repository.objects(), system, highest)
                .hasElements());
    }

    private List<ObjectName> listMarks() {
        return targets.all().stream()
                .flatMap(repository -> awaitList(repository
                                .objects()
                                .names(ObjectNames.abandonedPrefix(system))
                                .onErrorComplete(AccessRefused.class))
                        .stream())
                .toList();
    }
}
