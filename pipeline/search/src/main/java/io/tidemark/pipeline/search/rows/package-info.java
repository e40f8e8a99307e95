/**
 * Counts the rows that transactions inserted, updated and deleted, for each table. It needs only the repository.
 * Start with {@link io.tidemark.pipeline.search.rows.RowSearch}.
 * Flow: name -> tables and their partitions -> their files -> segments that change those files -> records -> WantedTables -> OpenTransactions -> commits.
 * The numbers always come from the records. The metadata of a segment only says that it need not be read.
 */
@NullMarked
package io.tidemark.pipeline.search.rows;

import org.jspecify.annotations.NullMarked;
