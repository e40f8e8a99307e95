package io.tidemark.pipeline.backup.run;

import io.tidemark.crypto.keyset.PageDigests;
import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.catalog.manifest.Layout;
import io.tidemark.pipeline.repository.catalog.manifest.LayoutChunk;
import io.tidemark.pipeline.repository.catalog.manifest.PageList;
import io.tidemark.pipeline.repository.catalog.manifest.PageRun;
import io.tidemark.pipeline.repository.catalog.manifest.PageSpan;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What an earlier backup has of one file. Does no I/O; can be used by any thread. */
public final class KnownFile {
    /** A file that no earlier backup has. */
    public static final KnownFile NONE =
            new KnownFile(null, Layout.inOrder(List.of(), null), 1, Set.of(), /* isVerified= */ false);

    /** How much data a restore may have to decompress for a part of a file, in halves of that part's size. */
    private static final int MOST_EXPANDED_HALVES = 3;

    private final @Nullable ChunkReference reference;
    private final Layout layout;
    private final int pageBytes;
    private final PageList pages;
    private final List<PageRun> map;
    private final Set<Integer> avoided;
    private final boolean isVerified;

    /**
     * @param reference where the layout is stored; null for none
     * @param avoided numbers of the packs that the new backup must not refer to
     * @param isVerified whether the earlier backup found the checksums of all pages right
     */
    KnownFile(
            @Nullable ChunkReference reference,
            Layout layout,
            int pageBytes,
            Set<Integer> avoided,
            boolean isVerified) {
        this.isVerified = isVerified;
        this.avoided = avoided;
        this.reference = reference == null || avoided.contains(reference.pack()) ? null : reference;
        this.layout = layout;
        this.pageBytes = pageBytes;
        PageList known = layout.pages();
        this.pages = known == null ? PageList.EMPTY : known;
        this.map = layout.map().isEmpty() ? inOrder(layout.chunks(), pageBytes) : layout.map();
    }

    /** Returns the kind of digests that {@link #plan} compares, and that {@link #patch} takes over. */
    public PageDigests.Kind kind() {
        return pages.kind();
    }

    /** Returns whether the earlier backup has the same page in this place, and found its checksum right. */
    public boolean hasVerified(long page, PageDigests.Kind kind, long digest) {
        return isVerified && kind == pages.kind() && page < pages.size() && pages.get((int) page) == digest;
    }

    /** Returns where the layout is stored if it is equal to this one, which then need not be stored again. Otherwise null. */
    public @Nullable ChunkReference referenceOf(Layout now) {
        return reference != null && layout.equals(now) ? reference : null;
    }

    /**
     * Decides which pages of a chunk are stored, by comparing page digests. If the known pages are scattered over so many
     * chunks that a restore would decompress far more than it needs, all pages are stored again.
     *
     * @param firstPage the chunk's first page in the file
     * @param digests one for each page
     */
    public PagePlan plan(long firstPage, long[] digests) {
        List<PagePlan.Run> runs = new ArrayList<>();
        int changed = 0;
        int at = 0;
        while (at < digests.length) {
            PageRun known = isKnown(firstPage + at, digests[at]) ? runOf(firstPage + at) : null;
            int from = at++;
            if (known == null) {
                while (at < digests.length && !isKnown(firstPage + at, digests[at])) {
                    at++;
                }
                changed += at - from;
                runs.add(new PagePlan.Changed(from, at - from));
            } else {
                long end = known.firstPage() + known.count();
                while (at < digests.length && firstPage + at < end && isKnown(firstPage + at, digests[at])) {
                    at++;
                }
                runs.add(new PagePlan.Kept(
                        layout.chunks().get(known.chunk()),
                        known.firstInChunk() + firstPage + from - known.firstPage(),
                        at - from));
            }
        }
        return changed == digests.length || isScattered(runs, changed, digests.length)
                ? PagePlan.allChanged(digests.length)
                : new PagePlan(runs, changed);
    }

    /**
     * Decides which pages of a chunk are read, if only the named ones can have changed. Pages that the earlier backup does not have, or has in
     * packs that must not be used, are read too.
     *
     * @param named counted from the chunk's start
     * @return null if the whole chunk has to be read
     */
    public @Nullable PagePatch patch(long firstPage, int count, BitSet named) {
        long[] digests = new long[count];
        for (int at = 0; at < count && firstPage + at < pages.size(); at++) {
            long known = pages.get((int) firstPage + at);
            digests[at] = named.get(at) ? ~known : known;
        }
        PagePlan plan = plan(firstPage, digests);
        return plan.isAllChanged() ? null : new PagePatch(plan, digests, bare(firstPage, count));
    }

    private BitSet bare(long firstPage, int count) {
        BitSet bare = new BitSet();
        for (PageSpan span : layout.zeros()) {
            long from = Math.max(0, span.firstPage() - firstPage);
            long to = Math.min(count, span.firstPage() + span.count() - firstPage);
            if (from < to) {
                bare.set((int) from, (int) to);
            }
        }
        return bare;
    }

    private boolean isKnown(long page, long digest) {
        return page < pages.size() && pages.get((int) page) == digest && !isAvoided(page);
    }

    private boolean isAvoided(long page) {
        PageRun run = avoided.isEmpty() ? null : runOf(page);
        return run != null
                && layout.chunks().get(run.chunk()) instanceof LayoutChunk.Stored stored
                && avoided.contains(stored.reference().pack());
    }

    private boolean isScattered(List<PagePlan.Run> runs, int changed, int pageCount) {
        Set<LayoutChunk> expanded = new HashSet<>();
        long expandedPages = changed;
        for (PagePlan.Run run : runs) {
            if (run instanceof PagePlan.Kept kept
                    && kept.chunk() instanceof LayoutChunk.Stored stored
                    && expanded.add(stored)) {
                expandedPages += stored.length() / pageBytes;
            }
        }
        return 2 * expandedPages > (long) MOST_EXPANDED_HALVES * pageCount;
    }

    /** Returns the run that contains a page; null if the layout does not have the page. */
    private @Nullable PageRun runOf(long page) {
        int low = 0;
        int high = map.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            PageRun run = map.get(middle);
            if (page < run.firstPage()) {
                high = middle - 1;
            } else if (page >= run.firstPage() + run.count()) {
                low = middle + 1;
            } else {
                return run;
            }
        }
        return null;
    }

    private static List<PageRun> inOrder(List<LayoutChunk> chunks, int pageBytes) {
        List<PageRun> runs = new ArrayList<>(chunks.size());
        long page = 0;
        for (int chunk = 0; chunk < chunks.size(); chunk++) {
            long count = chunks.get(chunk).length() / pageBytes;
            // The bytes after the last whole page are a chunk without pages.
            if (count > 0) {
                runs.add(new PageRun(page, count, chunk, 0));
                page += count;
            }
        }
        return runs;
    }
}
