/**
 * The commands that show what the repositories contain: {@code info} and {@code timeline}.
 * Start with {@link io.tidemark.pipeline.cli.info.InfoCommand}.
 * Flow: {@code InfoOperation} -> the repositories' contents -> text, JSON or, for the timeline, an HTML page.
 * Source: docs/operate/repositories.md; docs/recover/timeline.md.
 */
@NullMarked
package io.tidemark.pipeline.cli.info;

import org.jspecify.annotations.NullMarked;
