/**
 * Reads the files of a stopped data directory.
 *
 * <p>{@link io.tidemark.pipeline.backup.source.DataDirectory} inspects the directory, {@code SourceWalk} lists its entries, and {@code
 * SourceReading} reads them in pieces. {@code LeftOut} says what no backup contains.
 */
@NullMarked
package io.tidemark.pipeline.backup.source;

import org.jspecify.annotations.NullMarked;
