/** Keeps the recovery sheet true while a site changes. */
@NullMarked
package io.tidemark.pipeline.engine.operation.sheet;

import org.jspecify.annotations.NullMarked;
