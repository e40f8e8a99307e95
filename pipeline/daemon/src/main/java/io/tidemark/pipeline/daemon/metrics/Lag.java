package io.tidemark.pipeline.daemon.metrics;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import java.util.List;
import java.util.Objects;

/** Computes how far the WAL of one repository is behind that of the others. */
final class Lag {
    private Lag() {}

    /** Returns the number of segments. 0 if the repository has the newest segment, or the size of segments is not known. */
    static long of(RecoveryWindow here, List<RecoveryWindow> all) {
        List<RecoveryWindow> same =
                all.stream().filter(span -> span.system().equals(here.system())).toList();
        WalSegmentSize size = same.stream()
                .map(RecoveryWindow::segmentSize)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        if (size == null) {
            return 0;
        }
        long newest = same.stream().mapToLong(span -> end(span, size)).max().orElse(0);
        return (newest - end(here, size)) / size.bytes();
    }

    private static long end(RecoveryWindow span, WalSegmentSize size) {
        WalSegmentName newest = span.newestWal();
        return newest == null || !newest.fits(size) ? 0 : newest.end(size).value();
    }
}
