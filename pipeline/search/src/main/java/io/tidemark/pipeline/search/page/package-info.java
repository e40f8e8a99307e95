/**
 * Shows a {@link io.tidemark.pipeline.search.timeline.RecoveryMap} as one HTML page that needs no server and no other file.
 * Start with {@link io.tidemark.pipeline.search.page.RecoveryPage}. {@link io.tidemark.pipeline.search.page.TimelinePicture} draws the timelines.
 * Flow: map -> TimeScale and MarkRow (positions) -> Picture; LaneRow -> tables; Markup escapes everything.
 * Pure: the same map gives the same page. {@code page.css} and {@code page.js} are in the resources. docs/recover/timeline.md shows the page.
 */
@NullMarked
package io.tidemark.pipeline.search.page;

import org.jspecify.annotations.NullMarked;
