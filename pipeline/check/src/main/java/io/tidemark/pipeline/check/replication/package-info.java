/**
 * Probes of replication slots, of the receiver that streams WAL through one, and of the settings of a standby.
 * Start with {@link io.tidemark.pipeline.check.replication.SlotProbe}.
 * Source: docs/operate/receive.md.
 */
@NullMarked
package io.tidemark.pipeline.check.replication;

import org.jspecify.annotations.NullMarked;
