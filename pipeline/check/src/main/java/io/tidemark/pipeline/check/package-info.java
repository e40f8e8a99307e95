/**
 * Examines everything that archiving, backup and restore need, for {@code check}. {@link InfoOperation} does the work of {@code info}.
 * Start with {@link CheckRun}; {@link CheckOperation} has the list of all probes. The package {@code probe} defines what a probe and a
 * finding are.
 * Flow: probes -> CheckRun runs them at the same time, with one deadline -> findings in the order of the list -> the command's report.
 * Never ends early because one probe fails: the error becomes a finding of this probe.
 */
@NullMarked
package io.tidemark.pipeline.check;

import org.jspecify.annotations.NullMarked;
