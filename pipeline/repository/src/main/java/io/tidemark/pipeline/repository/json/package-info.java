/** {@link io.tidemark.pipeline.repository.json.Json} writes the records that commands print with {@code --json}. Stored formats are in {@code catalog}. */
@NullMarked
package io.tidemark.pipeline.repository.json;

import org.jspecify.annotations.NullMarked;
