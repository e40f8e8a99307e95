package io.tidemark.pipeline.daemon.metrics;

import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Counts which files one repository took, and which it did not take. May be called from any thread. */
final class RepositoryFigures {
    private final Map<String, Long> errors = new TreeMap<>();
    private final RecentRate rate = new RecentRate();
    private long files;
    private long bytes;
    private @Nullable Instant lastArchived;
    private Standing.@Nullable Fault lastError;

    synchronized void stored(Instant now, long count, long size) {
        files += count;
        bytes += size;
        lastArchived = now;
    }

    /** Notes that the repository already had the file. Nothing is counted, but this proves that the repository works. */
    synchronized void hadIt(Instant now) {
        lastArchived = now;
    }

    synchronized void failed(Standing.Fault fault) {
        errors.merge(fault.kind(), 1L, Long::sum);
        lastError = fault;
    }

    /** Must be called regularly, because the speed is computed from these calls. */
    synchronized void look(Instant now) {
        rate.add(now, bytes);
    }

    synchronized Counted counted() {
        return new Counted(
                files,
                bytes,
                rate.perSecond().isPresent() ? rate.perSecond().getAsDouble() : null,
                Map.copyOf(errors),
                lastArchived,
                lastError);
    }

    /** The counts at one moment. */
    record Counted(
            long files,
            long bytes,
            @Nullable Double bytesPerSecond,
            Map<String, Long> errors,
            @Nullable Instant lastArchived,
            Standing.@Nullable Fault lastError) {}
}
