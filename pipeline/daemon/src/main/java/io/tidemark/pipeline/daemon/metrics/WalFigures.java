package io.tidemark.pipeline.daemon.metrics;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.postgres.pgwal.WalDirectory;
import io.tidemark.pipeline.repository.filling.FillingStatus;
import java.time.Instant;
import java.util.OptionalDouble;
import org.jspecify.annotations.Nullable;

/** Computes how much WAL one server writes, from the positions in its pg_wal. May be called from any thread. */
final class WalFigures {
    private final RecentRate rate = new RecentRate();
    private @Nullable Lsn last;
    private long writtenBytes;

    synchronized void add(Instant now, WalDirectory found) {
        Lsn written = found.written();
        if (written == null) {
            return;
        }
        // A position before the last one means that the data directory was replaced by an older copy.
        writtenBytes += last == null || written.isBefore(last) ? 0 : written.distanceFrom(last);
        last = written;
        rate.add(now, writtenBytes);
    }

    synchronized Standing.Wal standing(Survey.Answer<WalDirectory> found, @Nullable FillingStatus filling) {
        OptionalDouble perSecond = rate.perSecond();
        return new Standing.Wal(
                found.answer(),
                found.problem(),
                writtenBytes,
                perSecond.isPresent() ? perSecond.getAsDouble() : null,
                filling);
    }
}
