@NullMarked
package io.tidemark.pipeline.backup.parent;

import org.jspecify.annotations.NullMarked;
