package io.tidemark.pipeline.backup.source;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.keys.tde.TdeSource;
import io.tidemark.pipeline.postgres.BaseBackupCommand;
import io.tidemark.pipeline.postgres.BaseBackupCommand.CheckpointMode;
import io.tidemark.pipeline.postgres.BaseBackupMessage;
import io.tidemark.pipeline.postgres.TimelineHistoryFile;
import java.time.Instant;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The connections of an online backup to its server. The caller that opened the session closes it. */
interface ServerSession {
    /** Returns what the server said of itself when the session began. */
    OnlineServer server();

    /** Returns the approximate size of all databases that the role may connect to. The server looks at every file for this. */
    Mono<Long> databaseBytes();

    /**
     * Starts a base backup and returns its messages, which are read only as fast as they are asked for. Cancelling ends the
     * backup on the server too.
     */
    Flux<BaseBackupMessage> baseBackup(BaseBackupCommand command);

    /** Returns whether the role may call pg_backup_start. */
    Mono<Boolean> mayHold();

    /**
     * Starts a backup on the server whose files the caller reads. The caller closes it.
     *
     * @param label must not contain quotes
     */
    Mono<HeldBackup> hold(String label, CheckpointMode checkpoint);

    /** Returns a timeline's history file from the server. */
    Mono<TimelineHistoryFile> history(TimelineId timeline);

    /** Returns the time by the server's clock, because times of commits come from that clock. */
    Mono<Instant> now();

    /** Returns access to pg_tde's key files over this session. */
    TdeSource tde();

    /** Returns the end of the last record that a standby has replayed; empty if that is not known. */
    default Mono<Lsn> replayed() {
        return Mono.empty();
    }

    /** Returns bytes of a segment as they are in the server's {@code pg_wal}; empty if it is gone, or the role may not read it. */
    default Mono<byte[]> wal(WalSegmentName segment, long offset, int length) {
        return Mono.empty();
    }

    /** Returns in a few words why WAL may not arrive. */
    Mono<String> archiver();

    /** Returns the files on the server's host, as far as the role may read them. Blocks. */
    default HostFiles files() {
        return HostFiles.NONE;
    }

    Mono<Void> close();
}
