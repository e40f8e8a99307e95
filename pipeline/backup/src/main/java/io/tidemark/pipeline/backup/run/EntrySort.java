package io.tidemark.pipeline.backup.run;

import io.tidemark.pipeline.repository.stage.Spill;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Sorts any number of entries in bounded memory: sorts them in runs, writes each full run to a temporary file, and merges all
 * runs at the end. Many runs are merged on the way, since each takes memory while it is read. Blocks on files; for one thread at a time.
 */
public final class EntrySort {
    private static final int BUFFER_BYTES = 1 << 14;

    /** The buffers for reading one run. */
    private static final int READER_BYTES = 160 << 10;

    private final Spill spill;
    private final int runBytes;
    private final int mostMerged;

    /** The runs on disk. One of level n + 1 is made of {@link #mostMerged} runs of level n. */
    private final List<List<Spill.Run>> levels = new ArrayList<>();

    private List<SortedEntry> held = new ArrayList<>();
    private long heldBytes;

    /** @param runBytes size of a run on the heap */
    public EntrySort(Spill spill, int runBytes) {
        this.spill = spill;
        this.runBytes = runBytes;
        // Three levels are enough for millions of entries, and the last merge reads from all levels.
        this.mostMerged = Math.max(4, runBytes / READER_BYTES / 3);
    }

    public void add(SortedEntry entry) throws IOException {
        held.add(entry);
        heldBytes += entry.heapBytes();
        if (heldBytes > runBytes) {
            Collections.sort(held);
            Spill.Run run = spilled(new Merge(List.of(new Source(held))));
            held = new ArrayList<>();
            heldBytes = 0;
            keep(run, 0);
        }
    }

    /** Returns all entries, sorted by path. No entry may be added afterwards. */
    public Merge sorted() throws IOException {
        Collections.sort(held);
        List<Source> sources = new ArrayList<>();
        sources.add(new Source(held));
        levels.forEach(runs -> runs.forEach(run -> sources.add(source(run))));
        return new Merge(sources);
    }

    private Source source(Spill.Run run) {
        return new Source(new DataInputStream(new BufferedInputStream(spill.read(run), BUFFER_BYTES)));
    }

    private void keep(Spill.Run run, int level) throws IOException {
        if (level == levels.size()) {
            levels.add(new ArrayList<>());
        }
        List<Spill.Run> runs = levels.get(level);
        runs.add(run);
        if (runs.size() == mostMerged) {
            Spill.Run merged = spilled(new Merge(runs.stream().map(this::source).toList()));
            runs.clear();
            keep(merged, level + 1);
        }
    }

    private Spill.Run spilled(Merge sorted) throws IOException {
        Spill.Writer run = spill.newRun();
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(run, BUFFER_BYTES));
        for (Optional<SortedEntry> entry = sorted.next(); entry.isPresent(); entry = sorted.next()) {
            out.writeBoolean(true);
            entry.get().writeTo(out);
        }
        out.writeBoolean(false);
        out.flush();
        return run.end();
    }

    /** Returns the sorted entries one by one. */
    public static final class Merge {
        private final PriorityQueue<Source> sources = new PriorityQueue<>();

        private Merge(List<Source> all) throws IOException {
            for (Source source : all) {
                if (source.advance()) {
                    sources.add(source);
                }
            }
        }

        public Optional<SortedEntry> next() throws IOException {
            Source least = sources.poll();
            if (least == null) {
                return Optional.empty();
            }
            SortedEntry entry = least.current();
            if (least.advance()) {
                sources.add(least);
            }
            return Optional.of(entry);
        }
    }

    private static final class Source implements Comparable<Source> {
        private final List<SortedEntry> held;
        private final @Nullable DataInputStream in;
        private int position;
        private @Nullable SortedEntry current;

        Source(List<SortedEntry> held) {
            this.held = held;
            this.in = null;
        }

        Source(DataInputStream in) {
            this.held = List.of();
            this.in = in;
        }

        boolean advance() throws IOException {
            if (in != null) {
                current = in.readBoolean() ? SortedEntry.readFrom(in) : null;
            } else {
                current = position < held.size() ? held.get(position++) : null;
            }
            return current != null;
        }

        SortedEntry current() {
            if (current == null) {
                throw new IllegalStateException("a run that has ended was asked for its entry");
            }
            return current;
        }

        @Override
        public int compareTo(Source other) {
            return current().compareTo(other.current());
        }
    }
}
