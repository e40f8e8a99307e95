/**
 * The foundation of every command. One {@link io.tidemark.pipeline.engine.Engine} for each process owns threads, event loops
 * and memory. It makes a {@link io.tidemark.pipeline.engine.CommandContext} for a configuration, with its stores, keys and clients.
 * Operations take a request and return a result. They know neither exit codes nor standard output nor a working directory;
 * {@code cli} turns results into text.
 * A file that hangs never holds up a time limit: {@link io.tidemark.pipeline.engine.FileThreads}.
 */
@NullMarked
package io.tidemark.pipeline.engine;

import org.jspecify.annotations.NullMarked;
