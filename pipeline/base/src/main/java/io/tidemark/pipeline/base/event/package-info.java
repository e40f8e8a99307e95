/**
 * Events that all parts of the program report while they work, without knowing where these are written.
 * Start with {@link io.tidemark.pipeline.base.event.EventLog}; an {@link io.tidemark.pipeline.base.event.Event} is one line of it.
 * archive-push and archive-get write events to standard error, all other commands to SLF4J. SLF4J would take too long to load
 * for these two.
 * An event contains identifiers, sizes, names and durations, but never keys, content of files or values of the configuration.
 */
@NullMarked
package io.tidemark.pipeline.base.event;

import org.jspecify.annotations.NullMarked;
