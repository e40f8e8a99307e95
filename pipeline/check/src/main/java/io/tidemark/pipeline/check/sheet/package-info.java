/** Keeps the recovery sheet true while a site changes. */
@NullMarked
package io.tidemark.pipeline.check.sheet;

import org.jspecify.annotations.NullMarked;
