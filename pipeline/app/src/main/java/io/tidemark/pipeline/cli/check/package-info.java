/**
 * The commands that show whether everything is ready: {@code check} and {@code config}.
 * Start with {@link io.tidemark.pipeline.cli.check.CheckCommand}.
 * Flow: options -> the probes of package {@code check} -> findings as text, JSON or a line for Nagios.
 * Source: docs/operate/monitoring.md; docs/reference/configuration.md.
 */
@NullMarked
package io.tidemark.pipeline.cli.check;

import org.jspecify.annotations.NullMarked;
