/**
 * Reads points in time as people write them and as logs, shells and consoles print them, and prints them.
 * Start with {@link TimeReader}, which reads every option that takes a time; {@link TargetTime} prints.
 * Never guesses: a text with two meanings is refused and both are named, so that no restore ends at the wrong hour or month.
 */
@NullMarked
package io.tidemark.pipeline.restore.time;

import org.jspecify.annotations.NullMarked;
