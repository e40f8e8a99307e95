/**
 * Random histories of a cluster, which find faults where features meet.
 * Start with {@link io.tidemark.it.history.HistoryTest}. A new feature joins by one constant in {@code Step}.
 * Flow: Layout -> Production -> Step, again and again -> Restores, which compares each restored server with the CommitLedger.
 */
@NullMarked
package io.tidemark.it.history;

import org.jspecify.annotations.NullMarked;
