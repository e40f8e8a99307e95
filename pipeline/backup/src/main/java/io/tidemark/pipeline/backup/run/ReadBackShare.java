package io.tidemark.pipeline.backup.run;

import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Pack;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * Chooses the packs that a backup reads back. Each pack has its turn once in three weeks, at a moment that follows from its name,
 * and a backup reads those whose turn has come since its parent. So no record of earlier reads is needed, and no pack that backups
 * build on stays unseen for more than 30 days.
 */
final class ReadBackShare {
    private static final Duration CYCLE = Duration.ofDays(21);

    /** If backups are further apart than this, a turn could be taken too late. Such a backup reads all packs. */
    private static final Duration LONGEST_INTERVAL = Duration.ofDays(9);

    /** Each backup reads further packs up to this size, because that costs nothing. A small cluster is thus read completely each time. */
    private static final long LEAST_BYTES = 32 << 20;

    private ReadBackShare() {}

    /** @param since when the parent began */
    static List<Pack> of(Collection<Pack> packs, Instant since, Instant now) {
        long interval = Duration.between(since, now).toSeconds();
        List<Pack> share = new ArrayList<>();
        long bytes = 0;
        for (Pack pack : packs.stream()
                .sorted(Comparator.comparingLong(one -> secondsToTurn(one, since)))
                .toList()) {
            if (interval > LONGEST_INTERVAL.toSeconds()
                    || secondsToTurn(pack, since) < interval
                    || bytes + pack.objectLength() <= LEAST_BYTES) {
                share.add(pack);
                bytes += pack.objectLength();
            }
        }
        return share;
    }

    private static long secondsToTurn(Pack pack, Instant since) {
        return Math.floorMod(
                FileIndex.stamp(pack.label().value().hashCode(), pack.number()) % CYCLE.toSeconds()
                        - since.getEpochSecond(),
                CYCLE.toSeconds());
    }
}
