/**
 * Streams WAL from the primary into the required repositories, in small sealed pieces.
 * Start with {@link io.tidemark.pipeline.archive.receive.Receiver}: it asks the hosts until {@code Primary} accepts one.
 * {@code StreamSession} streams from there, {@code StartSearch} says where it begins, and {@code PieceWriter} stores the pieces.
 * {@link io.tidemark.pipeline.archive.receive.Heartbeat} shows a supervisor that the receiver does not hang.
 * Source: docs/operate/receive.md.
 */
@NullMarked
package io.tidemark.pipeline.archive.receive;

import org.jspecify.annotations.NullMarked;
