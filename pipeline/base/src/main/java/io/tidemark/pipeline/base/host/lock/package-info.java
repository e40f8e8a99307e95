/** Locks on files, by which the processes of one host know of each other. {@link io.tidemark.pipeline.base.host.lock.LockFile} is the only class. */
@NullMarked
package io.tidemark.pipeline.base.host.lock;

import org.jspecify.annotations.NullMarked;
