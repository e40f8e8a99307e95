/**
 * A restore with all its guards, for the command and for the Java API. Start at {@code Restore}: it takes a {@code RestoreOrder}, and
 * returns a plan with each {@code Objection} to it. {@code OtherRepositories} and {@code OldHost} are for a disaster recovery.
 */
@NullMarked
package io.tidemark.pipeline.restore;

import org.jspecify.annotations.NullMarked;
