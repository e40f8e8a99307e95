package io.tidemark.pipeline.search.find;

import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.runtime.server.ServerAnswer;
import org.jspecify.annotations.Nullable;

/**
 * Where a search of the archive ends, and whether the server has more.
 *
 * @param lsn after the last WAL that was searched
 * @param serverLsn where the WAL of the server ends; null if it has not said that, or if it has another system or timeline
 * @param caveat what the search may have missed, as a sentence without its full stop; null if it has seen all that the server had
 */
public record SearchEnd(
        Lsn lsn,
        @Nullable Lsn serverLsn,
        @Json.IfPresent @Nullable String caveat) {

    /** Blocks. */
    public static SearchEnd of(ArchivedLog log, ArchivedPath path, ServerAnswer answer) {
        WalSegmentName last = path.spans().get(path.spans().size() - 1).last();
        // The search itself reports a segment that cannot be read.
        Lsn end = awaitOptional(log.endOf(last).onErrorComplete(Unreadable::isDamagedOrWithoutKey))
                .orElse(last.start(path.size()));
        if (answer instanceof ServerAnswer.Position server) {
            return of(end, log.system(), path.timeline(), server);
        }
        String why = null;
        if (answer instanceof ServerAnswer.Unreachable unreachable) {
            why = unreachable.why();
        } else if (answer instanceof ServerAnswer.Silent silent) {
            why = silent.why();
        }
        return new SearchEnd(
                end, null, why == null ? null : "it is not known whether the server has later WAL: " + why);
    }

    private static SearchEnd of(Lsn end, SystemIdentifier system, TimelineId timeline, ServerAnswer.Position server) {
        WalLocation at = server.end();
        int order = at.timeline().compareTo(timeline);
        if (!server.system().equals(system)) {
            return new SearchEnd(
                    end,
                    null,
                    "the server has another system identifier, " + server.system() + ", whose WAL was not searched");
        }
        // A standby learns of its new timeline later than the archive.
        if (order > 0 || (order < 0 && !server.isStandby())) {
            return new SearchEnd(
                    end,
                    null,
                    "the server is on timeline " + at.timeline().number() + ", whose later WAL was not searched");
        }
        return new SearchEnd(
                end,
                at.lsn(),
                at.lsn().isAfter(end)
                        ? "the server has later WAL, up to " + at.lsn()
                                + ", which is not archived yet and was not searched"
                        : null);
    }

    /** Returns a text such as {@code up to 0/5000000; the server had no more}. */
    public String words() {
        if (caveat != null) {
            return "up to " + lsn + "; " + caveat;
        }
        return "up to " + lsn + (serverLsn == null ? "" : "; that is all that the server had written");
    }
}
