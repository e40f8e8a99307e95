package io.tidemark.pipeline.repository.catalog.cluster;

import io.tidemark.pipeline.postgres.wal.heap.CatalogRow.LoggedFile;
import io.tidemark.pipeline.postgres.wal.heap.HeapPage;
import io.tidemark.pipeline.postgres.wal.heap.HeapRow;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;

/** The content of the few files that say what a cluster must have. It is asked only for files that the backup has. The methods may block. */
public interface ClusterFiles {
    /** Returns the first MiB of a file, or more. Empty if the content is not at hand. */
    Optional<byte[]> beginning(FilePath file);

    /** Passes on the pages of a catalog, each lent during the call. It passes none, and returns false, if the content is not at hand. */
    boolean pages(FilePath file, Consumer<ByteBuffer> pages);

    /** Passes on the rows of a catalog that no transaction has deleted, each lent during the call. Returns what {@link #pages} does. */
    default boolean rows(FilePath file, Consumer<HeapRow> rows) {
        return pages(file, page -> currentRows(page).forEach(rows));
    }

    /** Does the same for the files that {@code pg_class} names, each with its {@linkplain HeapRow#openCreator creator}. */
    default boolean relations(FilePath pgClass, int postgres, ObjLongConsumer<LoggedFile> relations) {
        return pages(pgClass, page -> relationsIn(page, postgres, relations));
    }

    /** Does the same for one page, lent. */
    static void relationsIn(ByteBuffer page, int postgres, ObjLongConsumer<LoggedFile> relations) {
        currentRows(page)
                .forEach(row -> LoggedFile.of(row.columns(), postgres)
                        .ifPresent(file -> relations.accept(file, row.openCreator())));
    }

    private static Stream<HeapRow> currentRows(ByteBuffer page) {
        return new HeapPage(page).rows().stream().filter(HeapRow::seemsCurrent);
    }
}
