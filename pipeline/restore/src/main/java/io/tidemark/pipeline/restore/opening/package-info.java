/**
 * The SQL of the step between recovery and the first client. {@code Corrections} runs it in each database: {@code Disconnection} for a copy, and
 * {@code CollatedIndexes} for every server. {@code start.ClosedServer} gives it its sessions.
 */
@NullMarked
package io.tidemark.pipeline.restore.opening;

import org.jspecify.annotations.NullMarked;
