/**
 * The operations behind {@code info}, {@code timeline} and {@code wal}: they ask one repository after the other.
 * Start with {@link io.tidemark.pipeline.check.InfoOperation}.
 * Flow: settings -> open a repository -> a question in {@code search} -> an Answer, which holds the result or the failure.
 * Prints nothing.
 */
@NullMarked
package io.tidemark.pipeline.search;

import org.jspecify.annotations.NullMarked;
