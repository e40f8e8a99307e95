/**
 * Finds the WAL segments that may contain a commit, a restore point or a dropped table. It needs only the repository.
 * Start with {@link io.tidemark.pipeline.repository.catalog.log.ArchivedLog}; a {@link io.tidemark.pipeline.repository.catalog.log.LogQuestion} says what is
 * wanted.
 * Flow: segments of a timeline -> their facts, from the index, their objects or their records -> the segments that may contain the answer.
 * Never relies on the index alone: it is a cache that may be deleted.
 * Source: docs/FORMAT.md.
 */
@NullMarked
package io.tidemark.pipeline.repository.catalog.log;

import org.jspecify.annotations.NullMarked;
