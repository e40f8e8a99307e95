package io.tidemark.pipeline.search.find;

import static io.tidemark.pipeline.base.control.Await.awaitFirst;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** A period of time, including both ends. */
public record TimeWindow(Instant from, Instant to) {
    public static final TimeWindow ALL = new TimeWindow(Instant.MIN, Instant.MAX);

    public TimeWindow {
        if (to.isBefore(from)) {
            throw new IllegalArgumentException("it ends before it begins");
        }
    }

    /** Returns this period if it has a beginning, and otherwise its last day in the archive. */
    TimeWindow orLastDay(@Nullable Instant lastCommit) {
        if (lastCommit == null || !from.equals(Instant.MIN)) {
            return this;
        }
        return new TimeWindow((to.isBefore(lastCommit) ? to : lastCommit).minus(Duration.ofDays(1)), to);
    }

    public boolean contains(Instant time) {
        return !time.isBefore(from) && !time.isAfter(to);
    }

    /**
     * Returns the end of the last segment whose transactions all ended before the period, or {@link Lsn#INVALID} if there is no such segment. A transaction
     * of the period may have earlier records; {@link PeriodSearch} finds these.
     */
    public Lsn begin(ArchivedLog log, ArchivedPath path) {
        // The index answers for several segments together, and only some of them may match. So each segment is checked
        // again.
        return from.equals(Instant.MIN)
                ? Lsn.INVALID
                : awaitFirst(
                                log.backwards(
                                        path.spans(),
                                        facts -> facts.ends() != null
                                                && facts.ends().from().isBefore(from)),
                                found -> requireNonNull(found.facts().ends())
                                        .to()
                                        .isBefore(from))
                        // The last record may be a commit that the metadata does not count.
                        .map(found -> found.facts().mayLackAnEnd()
                                ? found.segment().start(path.size())
                                : found.segment().end(path.size()))
                        .orElse(Lsn.INVALID);
    }

    /** Returns the end of the first segment in which a transaction ended after the period. */
    Lsn end(ArchivedLog log, ArchivedPath path) {
        return to.equals(Instant.MAX)
                ? LogSpan.END
                : awaitOptional(log.forwards(
                                        path.spans(),
                                        facts -> facts.ends() != null
                                                && facts.ends().to().isAfter(to))
                                .next())
                        .map(found -> found.segment().end(path.size()))
                        .orElse(LogSpan.END);
    }
}
