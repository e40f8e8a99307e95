package io.tidemark.pipeline.restore.files;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.pack.StoredChunks;
import java.util.Comparator;
import reactor.core.publisher.Flux;

/**
 * Brings small files into the order in which they lie in the packs, so that one request reads many of them. A manifest is sorted by path,
 * but a server sends its files in the order of its directories, and incremental backups mix the packs of many days.
 */
public final class PackOrder {
    /** A file's line takes about half of this on the heap. */
    private static final int BYTES_OF_FILE = 1024;

    private static final int LEAST_FILES = 1024;
    private static final Comparator<StoredFile> ORDER =
            Comparator.comparing(StoredFile::layout, Comparator.nullsFirst(StoredChunks.IN_PACKS));

    private PackOrder() {}

    /** Returns the same files. As many of them are sorted at a time as fit into the memory that the restore has for reading. */
    public static Flux<StoredFile> of(Flux<StoredFile> files, RangeReading reading) {
        long atOnce = Math.max(LEAST_FILES, reading.rangeBytes() * reading.parallel() / BYTES_OF_FILE);
        return files.buffer(Math.toIntExact(atOnce))
                .transform(inTurn(many -> Flux.fromStream(many.stream().sorted(ORDER))));
    }
}
