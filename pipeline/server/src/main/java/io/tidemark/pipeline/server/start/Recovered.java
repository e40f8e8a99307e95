package io.tidemark.pipeline.server.start;

import io.tidemark.crypto.postgres.Lsn;
import org.jspecify.annotations.Nullable;

/**
 * A recovery that has reached its target.
 *
 * @param end the position after the last record that was replayed
 * @param timeline the number of the new timeline; null if the server has paused at the target
 * @param walBytes how much WAL was replayed
 * @param millis from the start of the server until it had reached the target and accepted connections
 */
public record Recovered(Lsn end, @Nullable Long timeline, long walBytes, long millis) {}
