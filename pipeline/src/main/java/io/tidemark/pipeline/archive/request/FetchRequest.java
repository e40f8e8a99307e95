package io.tidemark.pipeline.archive.request;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.catalog.ChosenBranch;
import io.tidemark.pipeline.wal.WalFileName;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * One file that PostgreSQL asks for.
 *
 * @param destination relative to the data directory, or absolute
 * @param through the last segment that a restore has planned with: no file up to it can be absent; null if there was no plan
 * @param branch which content this server follows if a repository has several for one file
 */
public record FetchRequest(
        WalFileName file, Path destination, @Nullable WalSegmentName through, ChosenBranch branch) {

    /** For a server that takes whatever has the file's name. */
    public FetchRequest(WalFileName file, Path destination, @Nullable WalSegmentName through) {
        this(file, destination, through, ChosenBranch.none());
    }
}
