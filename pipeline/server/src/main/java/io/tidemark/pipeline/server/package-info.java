/**
 * What happens to a server between its restore or its promotion and its first client.
 * Start with {@code start.ServerStart} for a restore, and with {@code online.CheckedPromotion} for a promotion. Both use {@code corrections.Corrections}.
 */
@NullMarked
package io.tidemark.pipeline.server;

import org.jspecify.annotations.NullMarked;
