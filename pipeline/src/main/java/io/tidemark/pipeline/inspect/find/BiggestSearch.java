package io.tidemark.pipeline.inspect.find;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.log.ArchivedLog;
import io.tidemark.pipeline.catalog.log.LogSpan.Order;
import io.tidemark.pipeline.catalog.log.SegmentLog;
import io.tidemark.pipeline.wal.log.LogFacts;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds the transactions that wrote the most WAL. Each segment's facts name the transactions that wrote most in that segment.
 */
final class BiggestSearch {
    /** Limit for the number of transactions in memory. Above it, the smaller half is dropped. */
    private static final int MOST_HELD = 20_000;

    private final ArchivedLog log;
    private final WalSegmentSize size;
    private final ArchivedPath path;
    private final Map<Long, Sum> sums = new HashMap<>();

    private record Sum(long xid, long bytes, Lsn from) {
        Sum and(Sum later) {
            return new Sum(xid, bytes + later.bytes, from);
        }
    }

    BiggestSearch(ArchivedLog log, ArchivedPath path) {
        this.log = log;
        this.size = log.segmentSize();
        this.path = path;
    }

    Flux<WrittenTransaction> in(TimeWindow window, int most) {
        TimePositions places = new TimePositions(log, path);
        return Mono.zip(places.begin(window.from()), places.end(window.to()))
                .filter(ends -> ends.getT1().isBefore(ends.getT2()))
                .flatMapMany(ends -> log.search(
                        path.between(ends.getT1(), ends.getT2(), size),
                        Order.OLDEST_FIRST,
                        facts -> !facts.transactions().isEmpty()))
                .doOnNext(this::add)
                .thenMany(Flux.defer(() -> Flux.fromIterable(biggest(MOST_HELD))))
                .transform(inTurn(sum -> new TransactionSearch(log, path).next(sum.xid(), sum.from()), 1))
                // The first and the last segment may also contain transactions outside of the window.
                .filter(found -> found.time() == null || window.contains(found.time()))
                .take(most);
    }

    private void add(SegmentLog found) {
        for (LogFacts.Transaction one : found.facts().transactions()) {
            sums.merge(
                    one.xid(), new Sum(one.xid(), one.bytes(), found.segment().start(size)), Sum::and);
        }
        if (sums.size() > MOST_HELD) {
            List<Sum> kept = biggest(MOST_HELD / 2);
            sums.clear();
            kept.forEach(sum -> sums.put(sum.xid(), sum));
        }
    }

    private List<Sum> biggest(int most) {
        return sums.values().stream()
                .sorted(Comparator.comparingLong(Sum::bytes).reversed())
                .limit(most)
                .toList();
    }
}
