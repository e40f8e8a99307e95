/** {@link io.tidemark.pipeline.json.Json} writes the records that commands print with {@code --json}. Stored formats are in {@code catalog}. */
@NullMarked
package io.tidemark.pipeline.json;

import org.jspecify.annotations.NullMarked;
