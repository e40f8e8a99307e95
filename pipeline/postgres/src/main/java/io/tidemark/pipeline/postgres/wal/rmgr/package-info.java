/**
 * Reads the main data of WAL records, for the resource managers XLOG, Transaction, Database, Tablespace, Standby and 140, which is pg_tde.
 * Start with {@link io.tidemark.pipeline.postgres.wal.rmgr.MainData#of}; XlogData, XactData, ObjectData and TdeData are the possible results.
 * Flow: WalRecord -> MainData.of -> one of these, or NotRead, which says why not. For commits and aborts, ask EndRecord.
 * Never keeps key material: signatures and tags are skipped.
 * Source: PostgreSQL 15 to 19, catalog/pg_control.h, access/xlog_internal.h, xact.h; pg_tde 2.2.0, pg_tde_xlog.h.
 */
@NullMarked
package io.tidemark.pipeline.postgres.wal.rmgr;

import org.jspecify.annotations.NullMarked;
