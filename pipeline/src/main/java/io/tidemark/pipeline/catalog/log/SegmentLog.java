package io.tidemark.pipeline.catalog.log;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.wal.log.LogFacts;
import io.tidemark.pipeline.wal.rmgr.MainData;
import io.tidemark.pipeline.wal.rmgr.XactData;
import java.time.Instant;
import java.util.Comparator;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BinaryOperator;
import reactor.core.publisher.Mono;

/**
 * The description of an archived segment.
 *
 * @param archived when it was archived; everything in it was committed before
 */
public record SegmentLog(WalSegmentName segment, Instant archived, LogFacts facts) {
    /** Emits the time of the last commit in the segment; empty if it has none. Reads the records only if the facts do not tell. */
    public Mono<Instant> lastCommit(ArchivedLog log) {
        LogFacts.Ends ends = facts.ends();
        if (ends != null && ends.aborts() == 0 && !facts.isCut(LogFacts.Part.ENDS)) {
            return Mono.just(ends.to());
        }
        AtomicReference<Instant> last = new AtomicReference<>(Instant.MIN);
        return log.records(segment, record -> {
                    if (MainData.of(record) instanceof XactData.Commit commit) {
                        last.accumulateAndGet(
                                commit.completion().time(), BinaryOperator.maxBy(Comparator.naturalOrder()));
                    }
                })
                .then(Mono.fromSupplier(last::get))
                .filter(Instant.MIN::isBefore);
    }
}
