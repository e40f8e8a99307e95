/** What runs beside an instance: it archives and fetches WAL, takes backups, and keeps the Cluster's status. Start with {@link Sidecar}. */
@NullMarked
package io.tidemark.pipeline.plugin.sidecar;

import org.jspecify.annotations.NullMarked;
