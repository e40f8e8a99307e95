/** Tests of the package of the same name. */
@org.jspecify.annotations.NullMarked
package io.tidemark.pipeline.repository.stage;
