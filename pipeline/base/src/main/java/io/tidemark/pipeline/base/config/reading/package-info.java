/**
 * Reads the configuration from its file, the environment and the command line, and explains what is wrong with it.
 * Start with {@link io.tidemark.pipeline.base.config.reading.ConfigurationReader}.
 * Flow: YAML, environment, options -> Given (a value and its origin) -> GivenValues -> the records of package config.
 * Never stops at the first fault: {@code Faults} collects all of them for the user.
 */
@NullMarked
package io.tidemark.pipeline.base.config.reading;

import org.jspecify.annotations.NullMarked;
