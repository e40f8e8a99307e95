package io.tidemark.pipeline.repository.catalog.manifest;

import io.tidemark.crypto.postgres.Lsn;
import java.time.Instant;

/** A position in the WAL and the time at which the server was there. */
public record WalPoint(Lsn lsn, Instant time) {}
