@org.jspecify.annotations.NullMarked
package io.tidemark.pipeline.maintenance.copy;
