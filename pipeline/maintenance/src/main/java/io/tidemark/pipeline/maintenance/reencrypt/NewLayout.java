package io.tidemark.pipeline.maintenance.reencrypt;

import io.tidemark.crypto.keyset.PageDigests;
import io.tidemark.pipeline.repository.catalog.manifest.Layout;
import io.tidemark.pipeline.repository.catalog.manifest.LayoutChunk;
import io.tidemark.pipeline.repository.catalog.manifest.LayoutLine;
import io.tidemark.pipeline.repository.catalog.manifest.PageList;
import io.tidemark.pipeline.repository.catalog.manifest.PageRun;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;

/** Gives one layout the new places of its chunks, and a page list under the new keyset. It gets the table of each of its packs in turn. */
final class NewLayout {
    private final Layout old;
    private final List<LayoutChunk> chunks;
    private final Map<Integer, List<Integer>> chunksOfPack = new HashMap<>();
    private final Map<Integer, List<PageRun>> runsOfChunk = new HashMap<>();
    private final long[] digests;
    private State state = State.SOUND;

    enum State {
        SOUND,
        /** The target lacks one of its chunks. */
        INCOMPLETE,
        /** A page is not the one that the backup has read. */
        WRONG
    }

    /** @param zeros returns the new digest of a page of zeros, which no pack holds */
    NewLayout(Layout old, int pageBytes, ToLongFunction<PageDigests.Kind> zeros) {
        this.old = old;
        this.chunks = new ArrayList<>(old.chunks());
        this.digests = new long[old.pages() == null ? 0 : old.pages().size()];
        kind().ifPresent(kind -> Arrays.fill(digests, zeros.applyAsLong(kind)));
        List<PageRun> runs = new ArrayList<>(old.map());
        long page = 0;
        for (int i = 0; i < chunks.size(); i++) {
            long count = chunks.get(i).length() / pageBytes;
            if (old.map().isEmpty() && count > 0) {
                runs.add(new PageRun(page, count, i, 0));
                page += count;
            }
            if (chunks.get(i) instanceof LayoutChunk.Stored stored) {
                chunksOfPack
                        .computeIfAbsent(stored.reference().pack(), any -> new ArrayList<>())
                        .add(i);
            }
        }
        runs.forEach(run -> runsOfChunk
                .computeIfAbsent(run.chunk(), any -> new ArrayList<>())
                .add(run));
    }

    /** Returns the kind of its page list; empty if that has no entries. */
    Optional<PageDigests.Kind> kind() {
        return Optional.ofNullable(old.pages())
                .filter(pages -> pages.size() > 0)
                .map(PageList::kind);
    }

    Set<Integer> packs() {
        return chunksOfPack.keySet();
    }

    void take(int pack, ChunkTable table) {
        for (int chunk : chunksOfPack.getOrDefault(pack, List.of())) {
            ChunkTable.Row row = table.row(((LayoutChunk.Stored) old.chunks().get(chunk)).reference());
            if (row == null) {
                state = State.INCOMPLETE;
                return;
            }
            chunks.set(chunk, new LayoutChunk.Stored(row.moved()));
            runsOfChunk.getOrDefault(chunk, List.of()).forEach(run -> take(run, row));
        }
    }

    private void take(PageRun run, ChunkTable.Row row) {
        PageList before = old.pages();
        for (long i = 0; before != null && state == State.SOUND && i < run.count(); i++) {
            long inFile = run.firstPage() + i;
            long inChunk = run.firstInChunk() + i;
            if (inFile < digests.length
                    && inChunk < row.pages()
                    && before.get((int) inFile) == row.oldDigest((int) inChunk)) {
                digests[(int) inFile] = row.newDigest((int) inChunk);
            } else {
                state = State.WRONG;
            }
        }
    }

    State state() {
        return state;
    }

    byte[] write() {
        return LayoutLine.write(new Layout(
                chunks,
                old.map(),
                old.pages() == null ? null : PageList.of(old.pages().kind(), digests),
                old.zeros()));
    }
}
