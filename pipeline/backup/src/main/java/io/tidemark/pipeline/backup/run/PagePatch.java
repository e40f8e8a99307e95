package io.tidemark.pipeline.backup.run;

import io.tidemark.pipeline.repository.catalog.manifest.PageSpan;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntToLongFunction;

/**
 * A chunk of which only some pages are read, because the server says that the others are as the parent backup has them. Pages are counted
 * from the chunk's start.
 */
public final class PagePatch {
    private final PagePlan plan;
    private final long[] digests;
    private final BitSet bare;
    private final BitSet read = new BitSet();

    /**
     * @param digests the parent's; those of pages that are read mean nothing
     * @param bare pages that the parent has found unencrypted in an encrypted file
     */
    PagePatch(PagePlan plan, long[] digests, BitSet bare) {
        this.plan = plan;
        this.digests = digests;
        this.bare = bare;
        plan.changedRuns().forEach(run -> read.set(run.first(), run.first() + run.count()));
    }

    /** Returns one patch for neighbouring chunks of which no page is read. */
    public static PagePatch joined(List<PagePatch> unchanged) {
        List<PagePlan.Run> runs = new ArrayList<>();
        long[] digests =
                new long[unchanged.stream().mapToInt(one -> one.digests.length).sum()];
        BitSet bare = new BitSet();
        int first = 0;
        for (PagePatch one : unchanged) {
            if (one.plan.changed() > 0) {
                throw new IllegalArgumentException("a chunk with changed pages cannot be joined");
            }
            runs.addAll(one.plan.runs());
            System.arraycopy(one.digests, 0, digests, first, one.digests.length);
            for (int page = one.bare.nextSetBit(0); page >= 0; page = one.bare.nextSetBit(page + 1)) {
                bare.set(first + page);
            }
            first += one.digests.length;
        }
        return new PagePatch(new PagePlan(runs, 0), digests, bare);
    }

    public PagePlan plan() {
        return plan;
    }

    boolean isRead(int page) {
        return read.get(page);
    }

    /** Returns the digests of all pages, given a way to compute that of a page which was read. */
    public long[] digests(IntToLongFunction ofPage) {
        long[] all = digests.clone();
        read.stream().forEach(page -> all[page] = ofPage.applyAsLong(page));
        return all;
    }

    /** Returns all pages that are not encrypted, given those that were found among the pages that were read. */
    public List<PageSpan> bare(List<PageSpan> found) {
        BitSet now = new BitSet();
        found.forEach(span -> now.set((int) span.firstPage(), (int) (span.firstPage() + span.count())));
        BitSet all = (BitSet) bare.clone();
        all.andNot(read);
        all.or(now);
        List<PageSpan> spans = new ArrayList<>();
        for (int at = all.nextSetBit(0); at >= 0; at = all.nextSetBit(all.nextClearBit(at))) {
            spans.add(new PageSpan(at, all.nextClearBit(at) - at));
        }
        return spans;
    }
}
