/**
 * Collects what a daemon knows about its clusters: it counts events, reads pg_wal, and examines repositories from time to time.
 * Start with {@link io.tidemark.pipeline.daemon.metrics.HostMetrics}; {@link io.tidemark.pipeline.daemon.metrics.Standing} is its result,
 * the state of all clusters.
 * Flow: events, surveys -> Standing -> Exposition (metrics), and Protection -> StandingText ({@code tidemark daemon status}) or StatusPage.
 * Never makes archiving wait, and leaves out figures that are not known.
 * Source: docs/operate/monitoring.md.
 */
@NullMarked
package io.tidemark.pipeline.daemon.metrics;

import org.jspecify.annotations.NullMarked;
