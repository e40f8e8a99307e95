package io.tidemark.pipeline.backup.run;

import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.catalog.manifest.Layout;
import io.tidemark.pipeline.repository.catalog.manifest.LayoutChunk;
import io.tidemark.pipeline.repository.catalog.manifest.PageList;
import io.tidemark.pipeline.repository.catalog.manifest.PageRun;
import io.tidemark.pipeline.repository.catalog.manifest.PageSpan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Builds a file's layout, which says where each of its pages is stored: in a new chunk, in a chunk of an earlier backup, or
 * nowhere because it is zero. Parts are added in the file's order. For one thread at a time.
 */
public final class LayoutBuilder {
    private final int pageBytes;
    private final List<LayoutChunk> chunks = new ArrayList<>();
    private final Map<LayoutChunk, Integer> numbers = new HashMap<>();
    private final List<PageRun> map = new ArrayList<>();
    private boolean inOrder = true;
    private long page;

    LayoutBuilder(int pageBytes) {
        this.pageBytes = pageBytes;
    }

    /** Adds a new chunk. */
    public void whole(ChunkReference reference) {
        LayoutChunk chunk = new LayoutChunk.Stored(reference);
        run(number(chunk), 0, chunk.length() / pageBytes);
    }

    /** Adds zeros. Whole pages of zeros join those before them; the bytes after the last whole page do not. */
    public void zeros(long length) {
        int last = chunks.size() - 1;
        long count = length / pageBytes;
        if (count > 0
                && last >= 0
                && chunks.get(last) instanceof LayoutChunk.Zeros before
                && before.length() % pageBytes == 0) {
            chunks.set(last, new LayoutChunk.Zeros(before.length() + length));
            run(last, before.length() / pageBytes, count);
        } else {
            chunks.add(new LayoutChunk.Zeros(length));
            run(last + 1, 0, count);
        }
    }

    /**
     * Adds pages of which earlier backups have some.
     *
     * @param changed the new chunk with the other pages; null if there are none
     */
    public void planned(PagePlan plan, @Nullable ChunkReference changed) {
        int done = 0;
        for (PagePlan.Run run : plan.runs()) {
            if (run instanceof PagePlan.Kept kept) {
                if (kept.chunk() instanceof LayoutChunk.Zeros) {
                    zeros((long) kept.count() * pageBytes);
                } else {
                    run(number(kept.chunk()), kept.firstInChunk(), kept.count());
                }
            } else if (changed != null) {
                run(number(new LayoutChunk.Stored(changed)), done, run.count());
                done += run.count();
            }
        }
    }

    Layout layout(@Nullable PageList pages, List<PageSpan> zeros) {
        return new Layout(chunks, isInOrder() ? List.of() : map, pages, zeros);
    }

    /** Returns the chunk's number in the layout. A chunk that is used twice appears once. */
    private int number(LayoutChunk chunk) {
        return numbers.computeIfAbsent(chunk, added -> {
            chunks.add(added);
            return chunks.size() - 1;
        });
    }

    /** Adds the next pages of the file. */
    private void run(int chunk, long firstInChunk, long count) {
        if (count == 0) {
            return;
        }
        PageRun last = map.isEmpty() ? null : map.get(map.size() - 1);
        if (last != null && last.chunk() == chunk && last.firstInChunk() + last.count() == firstInChunk) {
            map.set(map.size() - 1, new PageRun(last.firstPage(), last.count() + count, chunk, last.firstInChunk()));
        } else {
            inOrder &= firstInChunk == 0 && chunk == map.size();
            map.add(new PageRun(page, count, chunk, firstInChunk));
        }
        page += count;
    }

    /** Returns whether the file is simply its chunks, one after the other. */
    private boolean isInOrder() {
        return inOrder
                && map.stream()
                        .allMatch(run -> run.count() == chunks.get(run.chunk()).length() / pageBytes);
    }
}
