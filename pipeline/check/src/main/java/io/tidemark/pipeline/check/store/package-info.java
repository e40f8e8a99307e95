/**
 * Probes of the repositories: keyset, store, completeness, lifecycle rules.
 * Start with {@link io.tidemark.pipeline.check.store.CheckedRepository}, which each probe receives.
 * Flow: a configured repository -> opened by the probe -> findings.
 * Never writes outside {@code index/check/}, and deletes what it has written.
 * Source: docs/FORMAT.md.
 */
@NullMarked
package io.tidemark.pipeline.check.store;

import org.jspecify.annotations.NullMarked;
