package io.tidemark.pipeline.backup.run;

import io.tidemark.crypto.postgres.Lsn;

/**
 * A page with a wrong checksum or an impossible header.
 *
 * @param block its number in the relation fork
 * @param lsn LSN in its header; 0 if the header is impossible
 */
public record FailedPage(long block, Lsn lsn) {}
