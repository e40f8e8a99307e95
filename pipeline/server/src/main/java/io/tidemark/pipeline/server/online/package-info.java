/**
 * Corrects a server that another program runs, without a restart: a promoted standby, or an instance of CloudNativePG.
 * Start with {@link io.tidemark.pipeline.server.online.OnlineCorrections}.
 * Flow: CheckedPromotion or CloudNativePgSteps -> PendingCorrections and a gate -> OnlineCorrections, in the command or in the daemon.
 * Never refuses a login, because Patroni and the operator need theirs.
 */
@NullMarked
package io.tidemark.pipeline.server.online;

import org.jspecify.annotations.NullMarked;
