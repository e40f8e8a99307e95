package io.tidemark.pipeline.archive;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.archive.standby.StandbyConfiguration;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.postgres.DatabaseState;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Lets a crashed leader of Patroni start although it has a checkpoint after the fork. PostgreSQL refuses to start if it learns of the new timeline.
 * Without a rewind, Patroni compares the timelines of a crashed server only while it runs, and so would never rebuild it. Without the history
 * file, the server starts as it does without a restore_command.
 *
 * <p>Source: Patroni 4.1, {@code Ha.recover} (ha.py); PostgreSQL 17, {@code InitWalRecovery} (xlogrecovery.c).
 */
final class DivergedLeader {
    private DivergedLeader() {}

    /** Removes the file that was just delivered if it is such a history file, and returns whether it was. Blocks. */
    static boolean takesBack(Origin origin, FetchRequest request, EventLog events) throws IOException {
        if (!(request.file() instanceof WalFileName.History asked)
                || !StandbyConfiguration.isUnderPatroni(origin.directory())
                || Files.exists(origin.directory().resolve("backup_label"))) {
            return false;
        }
        PgControl control = origin.control().orElse(null);
        // A server in recovery may be promoted, and must see which timelines are taken.
        if (control == null
                || control.state() == DatabaseState.IN_ARCHIVE_RECOVERY
                || asked.timeline().compareTo(control.timeline()) <= 0) {
            return false;
        }
        Path file = origin.directory().resolve(request.destination());
        Optional<Lsn> fork = TimelineHistory.parse(asked.timeline(), LocalHistories.text(file))
                .endOf(control.timeline());
        if (fork.filter(control.checkpoint()::isBefore).isPresent()) {
            return false;
        }
        Files.delete(file);
        events.report(Event.of(ArchiveEvent.DIVERGED).with("file", asked).with("checkpoint", control.checkpoint()));
        return true;
    }
}
