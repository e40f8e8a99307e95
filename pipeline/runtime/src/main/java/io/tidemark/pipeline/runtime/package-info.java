/**
 * The foundation of every command. One {@link io.tidemark.pipeline.runtime.Engine} for each process owns threads, event loops
 * and memory. A {@link io.tidemark.pipeline.runtime.Site} has one configuration, with its stores, keys and clients.
 * Operations take a request and return a result. They know neither exit codes nor a console nor options;
 * {@code cli} turns results into text.
 * A file that hangs never holds up a time limit: {@link io.tidemark.pipeline.runtime.FileThreads}.
 */
@NullMarked
package io.tidemark.pipeline.runtime;

import org.jspecify.annotations.NullMarked;
