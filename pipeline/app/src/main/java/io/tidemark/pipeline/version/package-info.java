/** The version and the commit of this build. They are in the topmost module, so that a commit makes no other module compile again. */
@NullMarked
package io.tidemark.pipeline.version;

import org.jspecify.annotations.NullMarked;
