package io.tidemark.pipeline.runtime.server;

import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import org.jspecify.annotations.Nullable;

/** What the cluster's server has said about the end of its WAL. */
public sealed interface ServerAnswer {
    /** For a search that is about an earlier state of a repository. */
    ServerAnswer NOT_ASKED = new NotAsked();

    record NotAsked() implements ServerAnswer {}

    /** No server is there, or none that is known to be the cluster's. */
    record Unreachable(String why) implements ServerAnswer {}

    /** The server is there, but has not told its position. */
    record Silent(String why) implements ServerAnswer {}

    /**
     * @param end after the last record that it has written or received
     * @param archives false if {@code archive_mode} is off
     * @param lastArchived the last segment that it has archived; null if that is not known
     */
    record Position(
            SystemIdentifier system,
            WalLocation end,
            WalSegmentSize size,
            boolean isStandby,
            boolean archives,
            @Nullable WalSegmentName lastArchived)
            implements ServerAnswer {}
}
