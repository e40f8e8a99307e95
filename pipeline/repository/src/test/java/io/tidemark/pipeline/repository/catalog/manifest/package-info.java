@NullMarked
package io.tidemark.pipeline.repository.catalog.manifest;

import org.jspecify.annotations.NullMarked;
