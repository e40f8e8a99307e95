/**
 * The operations that only a person starts to keep repositories in order: init, repair, and the changes of the keyset.
 * Start with {@link InitOperation}.
 * Flow: a command's options -> an operation, which takes stores and keys from the context -> {@code maintenance} -> a report.
 * Never prints.
 */
@NullMarked
package io.tidemark.pipeline.engine.operation.upkeep;

import org.jspecify.annotations.NullMarked;
