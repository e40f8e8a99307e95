/**
 * Uploads objects of unknown length in parts, within a budget of memory. All stores behind a network use it.
 * Start with {@link io.tidemark.sinks.upload.Upload}.
 * Flow: ObjectBody -> Upload -> Part (from PartMemory, as long as PartPlan says) -> the store's UploadRequests -> PutOutcome.
 * Knows no protocol.
 */
@NullMarked
package io.tidemark.sinks.upload;

import org.jspecify.annotations.NullMarked;
