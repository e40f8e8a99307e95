@NullMarked
package io.tidemark.pipeline.daemon.fetch;

import org.jspecify.annotations.NullMarked;
