package io.tidemark.pipeline.restore.tde;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.CreatedTablespaces;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.manifest.PageSpan;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The files of a cluster without pg_tde. They are written as they are stored, except for WAL records that must not be replayed
 * as they are.
 */
public final class PlainFiles implements FileChange.Choice {
    private final WalSegmentSize size;
    private final BackupWalRewriter wal;

    /**
     * @param redo where replay begins
     * @param tablespaces where tablespaces go that the WAL in the backup creates
     */
    public PlainFiles(WalSegmentSize size, Lsn redo, CreatedTablespaces tablespaces) {
        this.size = size;
        this.wal = new BackupWalRewriter(redo, tablespaces);
    }

    @Override
    public Mono<FileChange> changeOf(StoredFile file, List<PageSpan> zeros, Supplier<Flux<ByteBuf>> stored) {
        Optional<WalSegmentName> segment = BackupWalRewriter.segment(file);
        return segment.isEmpty()
                ? Mono.just(FileChange.NONE)
                : wal.changes(segment.get(), size, stored)
                        .map(changes -> changes == WalChanges.NONE ? FileChange.NONE : new Changed(changes));
    }

    private record Changed(WalChanges changes) implements FileChange {
        @Override
        public void apply(byte[] bytes, int from, int length, long offset) {
            changes.apply(bytes, from, length, offset);
        }

        @Override
        public void close() {
            // has no key to wipe
        }
    }
}
