/** The calls that an instance makes: to archive and to fetch WAL, and to take a backup. Start with {@link WalCalls}. */
@NullMarked
package io.tidemark.pipeline.plugin.sidecar;

import org.jspecify.annotations.NullMarked;
