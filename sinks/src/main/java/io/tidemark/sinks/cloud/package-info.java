/**
 * What the stores in Azure and in Google Cloud share: settings, HTTP, tokens, and the promises of an object store.
 * Start with {@link io.tidemark.sinks.cloud.CloudConnection}.
 * Flow: CloudSettings -> CloudLibraries -> a CloudService of package azure or google -> CloudStore.
 * Uses no library of either vendor, and never retries.
 */
@NullMarked
package io.tidemark.sinks.cloud;

import org.jspecify.annotations.NullMarked;
