/**
 * The operations that commands and the daemon share. Each takes a request, works with a {@link
 * io.tidemark.pipeline.engine.Site}, and returns a result.
 * Start with {@link io.tidemark.pipeline.engine.operation.WalOperations}.
 * The caller prints the result or answers with it: an operation knows neither exit codes, nor standard output, nor the working
 * directory of the process.
 */
@NullMarked
package io.tidemark.pipeline.engine.operation;

import org.jspecify.annotations.NullMarked;
