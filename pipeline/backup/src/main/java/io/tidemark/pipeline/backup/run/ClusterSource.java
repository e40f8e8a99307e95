package io.tidemark.pipeline.backup.run;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.backup.request.BackupResult;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A running server or a stopped data directory. {@link BackupRun#take} calls each method once, in this order, on a thread that may wait. */
public interface ClusterSource {
    /** Returns a segment before which no restore of this backup reads WAL; empty if that is not known yet. */
    Optional<WalSegmentName> firstWal();

    BackedUpCluster cluster();

    /** May refuse the backup, and stores the history of its timeline. The backup stores nothing else before this has succeeded. */
    Mono<Void> checks();

    /** Stores pg_tde's key files. */
    Mono<Void> keyFiles();

    /** Emits the files in the order of reading, each file's chunks in a row. They are read as fast as packs are uploaded. */
    Flux<Piece> pieces();

    /** Ends the reading, and waits until the repositories have the WAL that the backup needs. */
    End end();

    /** Fails for a fault that the caller must hear of, although the backup exists now. */
    default void published() {}

    /**
     * @param warnings for the report
     * @param reading how a running server's data was read; null for a stopped directory
     */
    record End(FinalCheck check, List<String> warnings, BackupResult.@Nullable Reading reading) {}
}
