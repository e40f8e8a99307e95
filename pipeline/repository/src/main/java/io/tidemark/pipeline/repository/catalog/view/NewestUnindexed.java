package io.tidemark.pipeline.repository.catalog.view;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.log.ArchiverIndex;
import io.tidemark.pipeline.repository.catalog.sealed.SegmentForm;
import io.tidemark.pipeline.repository.catalog.segments.StoredSegments;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import reactor.core.publisher.Mono;

/**
 * Limits how many segments that the index does not know are asked for their metadata, and asks each of them once. It is for reports that run
 * every minute. They search from the end of the WAL, so the newest segments are those that are asked.
 */
final class NewestUnindexed implements StoredSegments.Shortcut {
    /** An archiver that may write the index leaves fewer, even if one of its updates has failed. */
    static final int MOST = 2 * ArchiverIndex.EVERY;

    private final Set<WalSegmentName> admitted = new HashSet<>();
    private final Map<WalSegmentName, Mono<SegmentForm>> answers = new HashMap<>();

    /** Returns a log that remembers the answers of the admitted segments. */
    ArchivedLog log(Inventory system, WalSegmentSize size) {
        return system.log(
                new StoredSegments(system.objects(), system.system())
                        .withUnfinished(size)
                        .with(this),
                size);
    }

    /** Whether a search may ask this segment. It is the test for {@link ArchivedLog#asking}. */
    synchronized boolean admits(WalSegmentName segment) {
        if (admitted.size() < MOST) {
            admitted.add(segment);
        }

        return admitted.contains(segment);
    }

    @Override
    public synchronized Mono<SegmentForm> find(WalSegmentName segment, Mono<SegmentForm> asking) {
        return admitted.contains(segment) ? answers.computeIfAbsent(segment, first -> asking.cache()) : asking;
    }
}
