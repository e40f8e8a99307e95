package io.tidemark.pipeline.api;

import io.tidemark.pipeline.backup.BackupOperation;
import io.tidemark.pipeline.backup.request.BackupParts;
import io.tidemark.pipeline.backup.source.OnlineBackup;
import io.tidemark.pipeline.base.config.BackupDefaults;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;

/** What a backup should be like. The configuration decides the rest. Each method returns a changed copy. */
public final class BackupOptions {
    private final BackupKind kind;
    private final boolean hasFastCheckpoint;

    private BackupOptions(BackupKind kind, boolean hasFastCheckpoint) {
        this.kind = kind;
        this.hasFastCheckpoint = hasFastCheckpoint;
    }

    /** Stores only what earlier backups do not have. The backup still restores alone. */
    public static BackupOptions incremental() {
        return new BackupOptions(BackupKind.INCREMENTAL, /* hasFastCheckpoint= */ false);
    }

    /** Stores everything again. */
    public static BackupOptions full() {
        return new BackupOptions(BackupKind.FULL, /* hasFastCheckpoint= */ false);
    }

    /** Lets the server write its checkpoint at once, instead of spreading it over minutes. */
    public BackupOptions withFastCheckpoint() {
        return new BackupOptions(kind, /* hasFastCheckpoint= */ true);
    }

    BackupOperation.Options ofOperation() {
        return new BackupOperation.Options(
                kind,
                null,
                BackupParts.Rivals.RESPECTED,
                "",
                BackupOperation.Afterwards.EXPIRE,
                /* despiteNotice= */ false);
    }

    OnlineBackup.Request request(BackupDefaults configured) {
        return BackupOperation.request(
                new BackupDefaults(
                        hasFastCheckpoint ? BackupDefaults.Checkpoint.FAST : configured.checkpoint(),
                        configured.maxRateBytes(),
                        configured.archiveTimeout(),
                        configured.reading(),
                        configured.changes(),
                        configured.format()),
                null);
    }
}
