package io.tidemark.pipeline.repository.catalog.log;

import io.tidemark.pipeline.postgres.wal.WalReader;
import io.tidemark.pipeline.postgres.wal.log.ChangedFiles;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.postgres.wal.log.LogFacts.Part;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides whether metadata may lack a commit or an abort with a long record. Releases up to 1.4.0 left out records with more than 1 MiB,
 * and no metadata has a record that continues in the next segment. {@link ArchivedLog} reads such a segment if its answer depends on it.
 */
final class LongEnds {
    /** The time of archiving is rounded, and a clock may have been corrected a little. */
    private static final Duration MARGIN = Duration.ofMinutes(1);

    private LongEnds() {}

    /** Marks what metadata of those releases may lack. */
    static LogFacts ofEarlierRelease(LogFacts facts) {
        LogFacts marked = facts.with(Part.UNSEEN_ENDS);
        return mayBeLeftOut(facts, LogFacts.NONE) ? marked.with(Part.LONG_ENDS) : marked;
    }

    /** Takes the mark away if the large transactions go on in the next segment, as those of a bulk load do. */
    static SegmentLog before(LogFacts next, SegmentLog found) {
        return found.facts().isCut(Part.LONG_ENDS) && !mayBeLeftOut(found.facts(), next)
                ? found.with(found.facts().without(Part.LONG_ENDS))
                : found;
    }

    /** Those releases did count the record's bytes for its transaction, and did put its ID into the range of IDs. */
    private static boolean mayBeLeftOut(LogFacts facts, LogFacts next) {
        LogFacts.XidRange xids = facts.xids();
        if (xids == null) {
            return false;
        }
        Set<Long> running = next.transactions().stream()
                .map(LogFacts.Transaction::xid)
                .filter(xids::contains)
                .collect(Collectors.toSet());
        List<Long> large = facts.transactions().stream()
                .filter(one -> one.bytes() > WalReader.MAIN_DATA_BYTES)
                .map(LogFacts.Transaction::xid)
                .toList();
        LogFacts.Ends ends = facts.ends();
        long explained = running.size() + (ends == null ? 0 : ends.commits() + ends.aborts());
        return explained <= xids.greatest() - xids.least()
                && (large.size() == LogFacts.MOST_TRANSACTIONS || !running.containsAll(large));
    }

    /** Returns the question for the joined metadata of many segments. */
    static LogQuestion widened(LogQuestion question) {
        return facts -> mayAnswer(question, facts, Instant.MAX);
    }

    /** Whether a segment contains the answer, or may do so in a record that its metadata lacks. */
    static boolean mayAnswer(LogQuestion question, SegmentLog found) {
        return mayAnswer(question, found.facts(), found.archived().plus(MARGIN));
    }

    private static boolean mayAnswer(LogQuestion question, LogFacts facts, Instant latest) {
        return question.mayBeIn(facts)
                || (facts.isCut(Part.LONG_ENDS) || facts.isCut(Part.LONG_RECORD))
                        && question.mayBeIn(facts.and(anyEnd(latest), Integer.MAX_VALUE));
    }

    /** Returns metadata that fits every question about a transaction that has ended by this time. */
    private static LogFacts anyEnd(Instant latest) {
        return new LogFacts(
                0,
                null,
                new LogFacts.Ends(1, 1, Instant.MIN, latest, LogSpan.END),
                null,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                Set.of(Part.ENDS, Part.REMOVALS),
                ChangedFiles.NONE,
                null);
    }
}
