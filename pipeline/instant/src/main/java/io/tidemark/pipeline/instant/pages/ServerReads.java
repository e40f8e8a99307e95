package io.tidemark.pipeline.instant.pages;

import static io.tidemark.pipeline.base.control.Await.sequential;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.instant.pages.FillerMeans.Urgency;
import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.filling.PageMap;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import reactor.core.Disposable;
import reactor.core.Disposables;

/**
 * Fetches the pages that the server waits for. It fetches the whole MiB around a page, because a chunk has that size, and reads ahead for a
 * scan. Thread-safe.
 */
final class ServerReads {
    private static final int MOST_PIECES_AHEAD = 16;
    /** Each fetch has a thread. The file system repeats a request that was left out. */
    private static final int MOST_PIECES_AT_ONCE = 256;

    private final PageMap map;
    private final PageSources sources;
    private final PageChannel channel;
    private final Troubles troubles;
    private final Consumer<Throwable> fatal;
    private final int pagesInPiece;
    private final Disposable.Composite running = Disposables.composite();

    // Both are guarded by this object.
    private final Map<Piece, Set<Integer>> wantedPages = new HashMap<>();
    private final Map<Integer, Scan> scans = new HashMap<>();

    private record Piece(int file, int number) {}

    /** The pieces from {@code first} to before {@code end} were the last ones that were fetched of a file. */
    private record Scan(int first, int end) {}

    /** @param fatal gets a failure after which the filler must end */
    ServerReads(PageMap map, PageSources sources, PageChannel channel, Troubles troubles, Consumer<Throwable> fatal) {
        this.map = map;
        this.sources = sources;
        this.channel = channel;
        this.troubles = troubles;
        this.fatal = fatal;
        this.pagesInPiece = ChunkReference.MAX_CHUNK_BYTES / map.pageBytes();
    }

    /** Returns at once. */
    synchronized void request(PageRange page) {
        int number = page.first() / pagesInPiece;
        Piece piece = new Piece(page.file(), number);
        if (!wantedPages.containsKey(piece)) {
            if (wantedPages.size() >= MOST_PIECES_AT_ONCE) {
                return;
            }
            Scan last = scans.get(page.file());
            int length = last != null && last.end() == number
                    ? Math.min(MOST_PIECES_AHEAD, 2 * (last.end() - last.first()))
                    : 1;
            scans.put(page.file(), new Scan(number, number + length));
            for (int next = number; next < number + length && next * pagesInPiece < pagesOf(page.file()); next++) {
                begin(new Piece(page.file(), next));
            }
        }
        requireNonNull(wantedPages.get(piece)).add(page.first());
    }

    synchronized boolean isIdle() {
        return wantedPages.isEmpty();
    }

    private int pagesOf(int file) {
        return map.files().get(file).pages();
    }

    private void begin(Piece piece) {
        if (wantedPages.putIfAbsent(piece, new HashSet<>()) == null) {
            Disposable.Swap fetch = Disposables.swap();
            running.add(fetch);
            fetch.update(sequential(() -> fetch(piece))
                    .doFinally(any -> running.remove(fetch))
                    .subscribe(null, fatal));
        }
    }

    private PageSources.Outcome fetch(Piece piece) throws IOException {
        int first = piece.number() * pagesInPiece;
        PageRange range = new PageRange(piece.file(), first, Math.min(first + pagesInPiece, pagesOf(piece.file())));
        PageSources.Outcome outcome = sources.fill(range, Urgency.SERVER);
        troubles.note(range, outcome);
        // While a repository is away, the reads wait, and the file system repeats their requests.
        for (int page : end(piece)) {
            if (outcome instanceof PageSources.Damaged) {
                channel.fail(piece.file(), page, PageChannel.EIO);
            } else if (outcome instanceof PageSources.NotWritten refused) {
                channel.fail(piece.file(), page, refused.errno());
            }
        }
        return outcome;
    }

    private synchronized Set<Integer> end(Piece piece) {
        return requireNonNull(wantedPages.remove(piece));
    }

    void cancel() {
        running.dispose();
    }
}
