/**
 * What archive-get learns about a standby, and keeps in its data directory. {@code StandbyNotes} has the answers that its promotion must look at
 * again, {@code PromotionHold} keeps it a standby meanwhile, and {@code StandbyConfiguration} says whether it has a primary to stream from.
 */
@NullMarked
package io.tidemark.pipeline.archive.standby;

import org.jspecify.annotations.NullMarked;
