package io.tidemark.pipeline.search.timeline;

import static io.tidemark.pipeline.base.control.Await.within;

import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.DeadlinePassed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.search.find.LogEvent;
import io.tidemark.pipeline.search.find.LogSearch;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Doubt;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Lane;
import io.tidemark.sinks.ObjectMissing;
import java.time.Duration;
import java.util.List;

/** Adds to the lanes of one cluster what was dropped or truncated. */
final class Drops {

    private static final int MOST = 200;
    private static final int MOST_SEGMENTS = 10_000;

    /** After VACUUM FULL of the system catalogs, names are found only by reading all WAL. The map must not wait for that. */
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private static final String HINT = "`tidemark wal find --dropped` searches all WAL";

    private Drops() {}

    /**
     * @param searched how many of the newest segments are searched at most
     * @param doubts is given a message if drops may be left out
     */
    static List<Lane> into(
            List<Lane> lanes, Repository repository, Inventory system, long searched, List<Doubt> doubts) {
        WalSegmentSize size = system.segmentSize();
        if (size == null) {
            return lanes;
        }
        ArchivedLog log = system.through(repository.objects()).log(size);
        int segments = (int) Math.min(searched, MOST_SEGMENTS);
        List<LogEvent> drops;
        try {
            drops = within(LIMIT, () -> LogSearch.of(log, system).newestLosses(segments, MOST), () -> {
                throw new DeadlinePassed("the search took longer than " + LIMIT.toSeconds() + " s");
            });
        } catch (TidemarkException | ObjectMissing why) {
            doubts.add(new Doubt(
                    "what was dropped",
                    String.valueOf(why.getMessage()).lines().findFirst().orElse("") + "; " + HINT));
            return lanes;
        }
        if (drops.size() == MOST) {
            doubts.add(new Doubt("drops before the newest " + MOST, HINT));
        }
        return lanes.stream()
                .map(lane -> lane.withDrops(drops.stream()
                        .filter(drop -> drop.at().timeline().equals(lane.timeline()))
                        .toList()))
                .toList();
    }
}
