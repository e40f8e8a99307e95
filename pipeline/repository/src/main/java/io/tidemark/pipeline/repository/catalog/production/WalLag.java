package io.tidemark.pipeline.repository.catalog.production;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Another repository has newer WAL of a system than this one.
 *
 * @param last the newest segment here; null if there is none
 * @param newest the newest segment of all repositories
 * @param segments how many lie between them; -1 if they are on different timelines, or their size is not known
 * @param size of the segments here; null if it is not known
 */
public record WalLag(
        @Nullable WalSegmentName last,
        WalSegmentName newest,
        long segments,
        @Nullable WalSegmentSize size) {
    /**
     * Returns empty unless the repository lags.
     *
     * @param here the systems of one repository
     * @param all those of all repositories
     */
    public static Optional<WalLag> of(SystemIdentifier system, List<Inventory> here, List<Inventory> all) {
        Optional<Inventory> own =
                here.stream().filter(one -> one.system().equals(system)).findFirst();
        WalSegmentName last = own.map(Inventory::lastSegment).orElse(null);
        WalSegmentSize size = own.map(Inventory::segmentSize).orElse(null);
        return all.stream()
                .filter(one -> one.system().equals(system))
                .flatMap(one -> Stream.ofNullable(one.lastSegment()))
                .max(WalSegmentName::compareTo)
                .filter(newest -> !newest.equals(last))
                .map(newest -> new WalLag(last, newest, between(last, newest, size), size));
    }

    private static long between(@Nullable WalSegmentName last, WalSegmentName newest, @Nullable WalSegmentSize size) {
        return size == null
                        || last == null
                        || !last.timeline().equals(newest.timeline())
                        || !last.fits(size)
                        || !newest.fits(size)
                ? -1
                : Long.divideUnsigned(newest.start(size).distanceFrom(last.start(size)), size.bytes());
    }
}
