/**
 * Probes of the PostgreSQL server: connection, role, settings, archiving.
 * Start with {@link io.tidemark.pipeline.check.server.SettingProbes}, which judges the settings of the server.
 * Flow: SQL -> ServerState -> judgement. Some probes also open connections of their own, and one sends a real segment through the archive.
 * Never changes a setting of the server: hints contain the SQL that would.
 * Source: PostgreSQL 17, Continuous Archiving.
 */
@NullMarked
package io.tidemark.pipeline.check.server;

import org.jspecify.annotations.NullMarked;
