package io.tidemark.pipeline.repository.catalog.recovery;

import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Finds out when a timeline began, from the first record in its WAL. The history file only tells when it was archived. That is
 * a few seconds later in most cases, but hours later if archiving had failed.
 */
public final class TimelineStart {
    private final SealedObjects objects;
    private final SystemIdentifier system;
    private final WalSegmentSize size;

    public TimelineStart(SealedObjects objects, SystemIdentifier system, WalSegmentSize size) {
        this.objects = objects;
        this.system = system;
        this.size = size;
    }

    /**
     * Returns the same timeline with the time of its promotion. Returns it unchanged if its WAL is not archived or cannot be
     * read.
     */
    public StoredHistory exactly(StoredHistory known) {
        Instant archived = known.begun();
        if (known.parent().isEmpty() || archived == null) {
            return known;
        }
        TimelineId timeline = known.history().timeline();
        WalSegmentName segment =
                WalSegmentName.of(timeline, known.parent().orElseThrow().end(), size);
        return awaitOptional(new ArchivedLog(objects, system, size)
                        .of(segment)
                        .onErrorComplete(Unreadable::isFromRepository))
                .flatMap(found -> found.facts().newTimelines().stream()
                        .filter(begun -> begun.timeline().equals(timeline))
                        .findFirst())
                .map(LogFacts.NewTimeline::time)
                .filter(archived::isAfter)
                .map(begun -> new StoredHistory(known.history(), begun))
                .orElse(known);
    }

    /**
     * Returns a time at which the timeline had begun for certain. Empty for the first timeline. A checkpoint has only whole seconds,
     * so the promotion may have been up to a second later than it says.
     */
    Optional<Instant> atTheLatest(StoredHistory known) {
        return Optional.ofNullable(known.begun()).map(archived -> {
            Instant begun = requireNonNull(exactly(known).begun());
            return Collections.min(List.of(archived, begun.getNano() == 0 ? begun.plusSeconds(1) : begun));
        });
    }

    /** Does the same for a timeline whose history file is not read yet. */
    public Optional<Instant> atTheLatest(TimelineId timeline) {
        return awaitOptional(
                        StoredHistory.read(objects, system, timeline).onErrorComplete(Unreadable::isFromRepository))
                .flatMap(this::atTheLatest);
    }
}
