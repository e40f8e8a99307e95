package io.tidemark.pipeline.repository.catalog.needs;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import java.time.Instant;
import java.util.Comparator;

/**
 * What a policy needs to know about one complete backup.
 *
 * @param redo the first WAL that a restore reads
 * @param stop a restore must read the WAL up to here before the copy is consistent
 * @param stopped when the backup ended, by the server's clock. This is the earliest moment that can be recovered from it
 * @param held whether a user holds it
 * @param claimed whether an instant recovery reads it
 * @param isExtra whether it only shortens a recovery
 */
public record DatedBackup(
        BackupLabel label,
        SystemIdentifier system,
        TimelineId timeline,
        Lsn redo,
        Lsn stop,
        Instant stopped,
        boolean held,
        boolean claimed,
        boolean isExtra) {
    /** Sorts by time. Backups with the same time are sorted by their position in the WAL. */
    public static final Comparator<DatedBackup> BY_TIME = Comparator.comparing(DatedBackup::stopped)
            .thenComparing(DatedBackup::timeline)
            .thenComparing(DatedBackup::stop)
            .thenComparing(DatedBackup::label);

    /** Sorts the backups of one system by their position in the WAL, without using clocks. */
    public static final Comparator<DatedBackup> BY_WAL = Comparator.comparing(DatedBackup::timeline)
            .thenComparing(DatedBackup::stop)
            .thenComparing(DatedBackup::label);

    /** A backup that no instant recovery reads. */
    public DatedBackup(
            BackupLabel label,
            SystemIdentifier system,
            TimelineId timeline,
            Lsn redo,
            Lsn stop,
            Instant stopped,
            boolean held) {
        this(label, system, timeline, redo, stop, stopped, held, /* claimed= */ false, /* isExtra= */ false);
    }

    public DatedBackup withClaim() {
        return new DatedBackup(label, system, timeline, redo, stop, stopped, held, /* claimed= */ true, isExtra);
    }

    /** Takes the facts from the first line of the manifest. */
    public static DatedBackup of(ManifestLine.Header header, boolean held) {
        Lsn start = header.start().lsn();
        return new DatedBackup(
                header.label(),
                header.cluster().systemIdentifier(),
                header.timeline(),
                start.isBefore(header.redo()) ? start : header.redo(),
                header.stop().lsn(),
                header.stop().time(),
                held,
                /* claimed= */ false,
                header.backup() == BackupKind.EXTRA);
    }
}
