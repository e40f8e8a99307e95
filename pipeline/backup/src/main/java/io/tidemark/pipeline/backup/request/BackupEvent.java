package io.tidemark.pipeline.backup.request;

import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.event.Severity;
import io.tidemark.pipeline.postgres.BaseBackupCommand.CheckpointMode;

/** Events that a backup reports. */
public final class BackupEvent {
    public static final EventKind REPOSITORY_DROPPED =
            new EventKind("TM-BAC-001", Severity.WARN, "an optional repository failed and does not get this backup");
    public static final EventKind NOT_BACKED_UP =
            new EventKind("TM-BAC-002", Severity.WARN, "an entry of the data directory is not backed up");
    public static final EventKind BAD_BLOCKS = new EventKind(
            "TM-BAC-003", Severity.ERROR, "blocks of a relation are damaged: their checksums or headers are wrong");
    public static final EventKind WAITING_FOR_CHECKPOINT =
            new EventKind("TM-BAC-004", Severity.INFO, "the server writes the checkpoint from which the backup begins");
    public static final EventKind WAITING_FOR_WAL =
            new EventKind("TM-BAC-005", Severity.INFO, "waiting for the backup's WAL to be archived");
    public static final EventKind SERVER_SAID =
            new EventKind("TM-BAC-006", Severity.WARN, "message from the server during the backup");
    public static final EventKind KEYS_CLOSED = new EventKind(
            "TM-BAC-007",
            Severity.ERROR,
            "keys of pg_tde cannot be decrypted: files under these keys are stored still encrypted");
    public static final EventKind PLAIN_WITH_KEY = new EventKind(
            "TM-BAC-008",
            Severity.ERROR,
            "a relation is not encrypted although pg_tde has a key for it: the server cannot read it");
    public static final EventKind KEY_MISSING = new EventKind(
            "TM-BAC-009",
            Severity.WARN,
            "a relation without a key was dropped or rewritten during the backup; its old file is stored still encrypted");
    public static final EventKind KEYS_STILL_CLOSED = new EventKind(
            "TM-BAC-010",
            Severity.ERROR,
            "keys of pg_tde could not be decrypted during the whole backup: a restore needs their principal key");
    public static final EventKind KEYS_LEFT_OVER = new EventKind(
            "TM-BAC-023",
            Severity.WARN,
            "the server runs without pg_tde, and the key files that it has left cannot be decrypted");
    public static final EventKind GOES_ON = new EventKind(
            "TM-BAC-011",
            Severity.INFO,
            "this backup continues an interrupted one: data that is already stored is reused");
    public static final EventKind PARENT_LOST = new EventKind(
            "TM-BAC-012",
            Severity.WARN,
            "the backup starts again as a full one, because data of the earlier backup cannot be read");

    public static final EventKind WORKERS_IDLE = new EventKind(
            "TM-BAC-013",
            Severity.INFO,
            "limits.memory is too small to keep all workers busy: raise it to make this backup faster");

    public static final EventKind SUMMARIES_NOT_USED = new EventKind(
            "TM-BAC-014",
            Severity.INFO,
            "the server's WAL summaries cannot be used this time: changed files are read and compared");

    public static final EventKind WAITING_FOR_BACKUP = new EventKind(
            "TM-BAC-024", Severity.INFO, "the cluster's first backup is running already: this one begins after it");

    private BackupEvent() {}

    /** Reports that the backup waits for the server's checkpoint, because nothing else is visible until that is written. */
    public static void tellCheckpoint(EventLog events, CheckpointMode checkpoint) {
        events.report(
                Event.of(WAITING_FOR_CHECKPOINT).with("mode", checkpoint == CheckpointMode.FAST ? "fast" : "spread"));
    }
}
