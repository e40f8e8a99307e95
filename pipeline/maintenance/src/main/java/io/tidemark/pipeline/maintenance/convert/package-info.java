/**
 * Converts WAL that was archived while pg_tde's principal key could not be reached: it was stored encrypted, "as found", and gets its
 * normal form here.
 * Start with {@link io.tidemark.pipeline.maintenance.convert.Convert}; {@link io.tidemark.pipeline.maintenance.convert.ConvertReport} is
 * its result.
 * Flow: names of a repository's WAL -> archive.WalConversion for each segment -> ConvertReport.
 * Never removes the form as found, and does not stop at a segment that cannot be opened.
 * Source: docs/FORMAT.md.
 */
@NullMarked
package io.tidemark.pipeline.maintenance.convert;

import org.jspecify.annotations.NullMarked;
