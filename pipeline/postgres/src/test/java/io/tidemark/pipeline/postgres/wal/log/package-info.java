/** Tests of the package. */
@org.jspecify.annotations.NullMarked
package io.tidemark.pipeline.postgres.wal.log;
