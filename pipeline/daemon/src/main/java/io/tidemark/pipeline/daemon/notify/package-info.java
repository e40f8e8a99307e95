/**
 * Tells people when a problem begins, while it lasts, and when it ends.
 * Start with {@link io.tidemark.pipeline.daemon.notify.Notifications}.
 * Flow: Standing -> Symptoms -> Problems (kept in a ProblemFile) -> Notice -> Receiver (Webhook, Program). A Courier runs this for one receiver.
 * Nothing else waits for it. Source: docs/operate/notifications.md.
 */
@NullMarked
package io.tidemark.pipeline.daemon.notify;

import org.jspecify.annotations.NullMarked;
