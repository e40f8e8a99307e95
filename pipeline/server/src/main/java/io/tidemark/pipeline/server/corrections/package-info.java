/**
 * What must be corrected between recovery and the first client, and the SQL that does it.
 * Start with {@link io.tidemark.pipeline.server.corrections.NeededCorrections}, which tells from the restored files and the WAL whether there is anything to do.
 * Flow: NeededCorrections -> Corrections, in each database -> Disconnection for a copy, ChangedCollations for every server -> DatabaseStates.
 * Never starts a server: {@code start.SuperuserSessions} gives it its sessions.
 */
@NullMarked
package io.tidemark.pipeline.server.corrections;

import org.jspecify.annotations.NullMarked;
