package io.tidemark.pipeline.repository.catalog.log;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.sinks.InTurn.inTurn;
import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalReader;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.postgres.wal.rmgr.EndRecord;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.stage.SegmentRecords;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The commits in WAL from a position on: how many there are, and when they were made. The searches read the records of a segment only if its
 * facts do not tell enough. Not thread-safe.
 */
public final class Commits {

    private final Lsn from;
    private long count;
    private @Nullable Instant first;
    private @Nullable Instant latest;

    private Commits(Lsn from) {
        this.from = from;
    }

    /** Emits the time of the first commit from a position on, in one content of a segment, which is given. Empty if there is none. */
    public static Mono<Instant> first(WalSegmentName segment, WalSegmentSize size, Flux<ByteBuf> content, Lsn from) {
        Commits commits = new Commits(from);
        return new SegmentRecords(segment, size, TimelineHistory.assumed(segment.timeline()), WalReader.MAIN_DATA_BYTES)
                .read(content, commits::add)
                .then(Mono.fromSupplier(() -> commits.first));
    }

    /** Emits the time of the latest commit in a segment; empty if it has none. */
    public static Mono<Instant> latest(ArchivedLog log, SegmentLog found) {
        LogFacts.Ends ends = found.facts().ends();
        if (ends != null && ends.aborts() == 0 && !found.facts().isCut(LogFacts.Part.ENDS)) {
            return Mono.just(ends.to());
        }
        Commits commits = new Commits(Lsn.INVALID);
        return log.records(found.segment(), commits::add).then(Mono.fromSupplier(() -> commits.latest));
    }

    /** Emits the time of the latest commit that a segment has before a position; empty if it has none. */
    public static Mono<Instant> latestBefore(ArchivedLog log, WalSegmentName segment, Lsn end) {
        Commits commits = new Commits(Lsn.INVALID);
        return log.records(segment, record -> {
                    if (record.start().lsn().isBefore(end)) {
                        commits.add(record);
                    }
                })
                .then(Mono.fromSupplier(() -> commits.latest));
    }

    /** Does the same as {@link #latest}. If the records cannot be read, the last end of a transaction counts as a commit. */
    public static Mono<Instant> latestIfReadable(ArchivedLog log, SegmentLog found) {
        return latest(log, found)
                .onErrorResume(
                        why -> Unreadable.isAboutOneObject(why) || why instanceof KeysFailed,
                        why -> Mono.justOrEmpty(found.facts().ends()).map(LogFacts.Ends::to));
    }

    public static boolean mayBeIn(LogFacts facts) {
        return facts.isCut(LogFacts.Part.ENDS)
                || facts.ends() != null && facts.ends().commits() > 0;
    }

    /** Returns the last segment of a span that has a commit, and the time of its latest one. */
    public static Optional<Map.Entry<WalSegmentName, Instant>> last(ArchivedLog log, LogSpan span) {
        return awaitOptional(log.backwards(List.of(span), Commits::mayBeIn)
                .transform(inTurn(
                        found -> latestIfReadable(log, found).map(time -> Map.entry(found.segment(), time)), 1))
                .next());
    }

    /** Counts the commits from a position on. Segments that cannot be read are left out. */
    public static long count(ArchivedLog log, List<LogSpan> spans, Lsn from) {
        Commits commits = new Commits(from);
        awaitEach(
                log.forwards(
                        spans,
                        facts -> facts.ends() != null && !facts.ends().last().isBefore(from)),
                found -> {
                    // Only the segment with the position has commits on both sides of it.
                    if (found.segment().start(log.segmentSize()).isBefore(from)) {
                        awaitDone(log.recordsIfReadable(found.segment(), commits::add, file -> false));
                    } else {
                        commits.count += requireNonNull(found.facts().ends()).commits();
                    }
                });
        return commits.count;
    }

    private void add(WalRecord record) {
        Instant time = EndRecord.commit(record).map(EndRecord::time).orElse(null);
        if (time != null && !record.start().lsn().isBefore(from)) {
            count++;
            first = first == null ? time : first;
            latest = latest == null || time.isAfter(latest) ? time : latest;
        }
    }
}
