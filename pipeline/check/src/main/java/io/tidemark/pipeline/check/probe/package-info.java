/**
 * What a probe is, and what it returns.
 * Start with {@link io.tidemark.pipeline.check.probe.Probe}; a {@link io.tidemark.pipeline.check.probe.Finding} is one line in the report.
 * Flow: Probe -> findings in its ProbeReport, each with advice -> the report of the command {@code check}.
 * Never runs a probe: {@code CheckRun} in the package above does.
 */
@NullMarked
package io.tidemark.pipeline.check.probe;

import org.jspecify.annotations.NullMarked;
