/** {@link io.tidemark.pipeline.base.file.WholeFile} reads a file into memory, and has the limit for each kind of file. */
@NullMarked
package io.tidemark.pipeline.base.file;

import org.jspecify.annotations.NullMarked;
