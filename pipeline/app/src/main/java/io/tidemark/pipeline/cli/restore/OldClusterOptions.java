package io.tidemark.pipeline.cli.restore;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.text.OptionText;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.OldCluster;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code restore} that are about the cluster which it replaces. */
final class OldClusterOptions {
    @Option(
            names = "--wal-from",
            paramLabel = "DIR",
            description =
                    "The pg_wal of a cluster whose data directory is lost: recovery also replays the commits that only it has.")
    @Nullable
    String walFrom;

    @Option(
            names = "--without-old-wal",
            description =
                    "With --in-place or --delta: restore only what the repository has. Later commits in the old pg_wal are"
                            + " left out; its files are kept.")
    boolean withoutOldWal;

    @Option(
            names = "--assume-stopped",
            description =
                    "With --in-place or --delta: continue even if there is a postmaster.pid. First make sure that no server is running there, including in another container or on another host.")
    boolean assumeStopped;

    @Option(
            names = "--empty-other-databases",
            description = "With --database: restore over production even though the other databases lose their data.")
    boolean emptyOtherDatabases;

    @Option(
            names = "--config-of-backup",
            description =
                    "Take the configuration files and certificates of the restored backup, instead of the cluster's or the newest backup's.")
    boolean configOfBackup;

    OldCluster said(Path workingDirectory, Destination.Onto onto, List<String> databases) {
        Set<OldCluster.Consent> consents = EnumSet.noneOf(OldCluster.Consent.class);
        if (withoutOldWal) {
            consents.add(OldCluster.Consent.WITHOUT_OLD_WAL);
        }
        if (assumeStopped) {
            consents.add(OldCluster.Consent.ASSUME_STOPPED);
        }
        if (withoutOldWal && walFrom != null) {
            throw new UsageError(
                    "--wal-from replays the old cluster's WAL, and --without-old-wal leaves it out",
                    "give one of them");
        }
        if (!consents.isEmpty() && onto == Destination.Onto.NOTHING) {
            throw new UsageError(consents.iterator().next() + " has no meaning without --in-place or --delta");
        }
        if (configOfBackup) {
            consents.add(OldCluster.Consent.CONFIG_OF_BACKUP);
        }
        if (emptyOtherDatabases) {
            if (databases.isEmpty()) {
                throw new UsageError("--empty-other-databases has no meaning without --database");
            }
            consents.add(OldCluster.Consent.EMPTY_OTHER_DATABASES);
        }
        return new OldCluster(
                walFrom == null ? null : OptionText.path("--wal-from", workingDirectory, walFrom), consents);
    }
}
