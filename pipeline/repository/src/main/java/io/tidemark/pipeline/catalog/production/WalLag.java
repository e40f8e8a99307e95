package io.tidemark.pipeline.catalog.production;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.holdings.Inventory;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Another repository has newer WAL of production than this one.
 *
 * @param last the newest segment here; null if there is none
 * @param newest the newest segment of all repositories
 * @param segments how many lie between them; -1 if they are on different timelines, or their size is not known
 */
public record WalLag(@Nullable WalSegmentName last, WalSegmentName newest, long segments) {
    /**
     * Compares only production, because repositories may keep an earlier system for different times.
     *
     * @param here the systems of one repository
     * @param all those of all repositories
     */
    public static Optional<WalLag> of(Production production, List<Inventory> here, List<Inventory> all) {
        Optional<Inventory> own = production.among(here);
        WalSegmentName last = own.map(Inventory::lastSegment).orElse(null);
        return all.stream()
                .filter(one -> production.is(one.system()))
                .flatMap(one -> Stream.ofNullable(one.lastSegment()))
                .max(WalSegmentName::compareTo)
                .filter(newest -> !newest.equals(last))
                .map(newest -> new WalLag(
                        last,
                        newest,
                        between(last, newest, own.map(Inventory::segmentSize).orElse(null))));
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
