/**
 * Reads PostgreSQL's write-ahead log: file names, page headers, records and timeline histories.
 * Start with {@link io.tidemark.pipeline.postgres.wal.SegmentCheck}, which checks a segment before it is archived, and {@link
 * io.tidemark.pipeline.postgres.wal.WalReader}, which reads records.
 * Flow: bytes of segments -> RecordSequence finds the records -> RecordAssembler and RecordParts -> WalRecord; rmgr.MainData explains its
 * content.
 * Never opens a file, and never decides what to do about damage.
 * Source: PostgreSQL 15 to 19, access/xlog_internal.h, xlogrecord.h; backend/access/transam/xlogreader.c.
 */
@NullMarked
package io.tidemark.pipeline.postgres.wal;

import org.jspecify.annotations.NullMarked;
