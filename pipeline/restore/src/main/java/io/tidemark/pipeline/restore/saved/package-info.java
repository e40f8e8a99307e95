/** The settings that a backup has saved, and those that a restore has left in a data directory. A disaster recovery begins with them. */
@NullMarked
package io.tidemark.pipeline.restore.saved;

import org.jspecify.annotations.NullMarked;
