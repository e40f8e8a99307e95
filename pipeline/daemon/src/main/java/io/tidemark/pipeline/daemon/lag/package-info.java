/**
 * Keeps optional repositories up to date in the background.
 * Start with {@link io.tidemark.pipeline.daemon.lag.Followers}.
 * Flow: a file was archived -> Follower copies what the optional repository lacks from a required one, in order.
 * Must never delay archiving, and never leave a gap before the newest segment of an optional repository.
 */
@NullMarked
package io.tidemark.pipeline.daemon.lag;

import org.jspecify.annotations.NullMarked;
