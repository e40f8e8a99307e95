package io.tidemark.pipeline.restore.tde;

import io.netty.buffer.ByteBuf;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.manifest.PageSpan;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Changes the content of one file on its way to the disk: encrypts it for a server with pg_tde, or rewrites WAL records.
 * Thread-safe. Must be closed when the file is written, so that keys are wiped.
 */
public interface FileChange extends AutoCloseable {
    /** Changes nothing. */
    FileChange NONE = new FileChange() {
        @Override
        public void apply(byte[] bytes, int from, int length, long offset) {}

        @Override
        public void close() {}
    };

    /**
     * Changes a part of the file in place.
     *
     * @param bytes lent; {@code length} bytes from {@code from} on are changed
     * @param offset the position of this part in the file, at the beginning of a page
     */
    void apply(byte[] bytes, int from, int length, long offset);

    /** Returns how the pages of an existing file are compared with the backup's; null if they cannot be. */
    default @Nullable PageComparison comparison() {
        return null;
    }

    @Override
    void close();

    /** Compares the pages of an existing file, which are changed on the disk, with the plain ones of the backup. Thread-safe. */
    interface PageComparison {
        /**
         * @param page a whole page as it is on the disk, lent
         * @param number of the page in its file
         * @param isWanted whether a plain page is the one of the backup
         */
        Found compare(byte[] page, long number, Predicate<ByteBuffer> isWanted);
    }

    /** What a page of an existing file is. */
    enum Found {
        /** The page may stay. */
        RIGHT,
        /** The page had the right content under another key. The array now holds what must be written. */
        ENCRYPTED_AGAIN,
        WRONG
    }

    /** Decides for each file of a backup how it is changed. */
    interface Choice {

        /**
         * Emits how a file is changed; {@link FileChange#NONE} if it is written as it is stored. The result is given.
         *
         * @param zeros the pages that the origin had as plain zeros
         * @param stored reads the content up to the first zeros, given. Used only for WAL segments that may be incomplete, or
         *     may hold records that must not be replayed
         */
        Mono<FileChange> changeOf(StoredFile file, List<PageSpan> zeros, Supplier<Flux<ByteBuf>> stored);
    }
}
