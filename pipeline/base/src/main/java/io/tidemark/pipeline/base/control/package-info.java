/**
 * Lets decisions be plain statements while Reactor moves the data. {@link io.tidemark.pipeline.base.control.Await} waits for a publisher,
 * and runs sequential code for a reactive caller.
 */
@NullMarked
package io.tidemark.pipeline.base.control;

import org.jspecify.annotations.NullMarked;
