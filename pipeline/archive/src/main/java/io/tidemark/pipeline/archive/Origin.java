package io.tidemark.pipeline.archive;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.archive.request.BranchPoints;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.postgres.ClusterIdentity;
import io.tidemark.pipeline.postgres.DatabaseState;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.postgres.PostmasterPid;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The data directory that a command runs for, and what identifies its cluster. The methods block: call them on the scheduler
 * for files.
 *
 * @param directory as this process can reach it, perhaps relative: PostgreSQL runs its commands in the data directory
 * @param postgres major version of the server, perhaps newer than all known versions; 0 if the directory does not say it
 */
public record Origin(Path directory, SystemIdentifier system, WalSegmentSize segmentSize, int postgres) {
    /** The server rewrites its control file in place, so a read may find half of the new content. Then it is read again. */
    private static final int READS = 5;

    /**
     * Finds the data directory and reads what identifies its cluster. PostgreSQL runs its commands in the data directory, so
     * the working directory counts if it is one; otherwise the configured directory.
     *
     * @param workingDirectory as this process can reach it; an empty path is the working directory of this process
     * @throws UsageError if neither is a data directory
     */
    public static Origin find(@Nullable Path configured, Path workingDirectory) {
        return read(directory(configured, workingDirectory));
    }

    /** Returns the same directory without reading anything in it. */
    public static Path directory(@Nullable Path configured, Path workingDirectory) {
        if (Files.exists(workingDirectory.resolve(PgControl.PATH))) {
            return workingDirectory;
        }
        if (configured == null) {
            throw new UsageError(
                    "no data directory: none is configured, and the working directory has no " + PgControl.PATH,
                    "set cluster.<name>.data-directory, or run the command where PostgreSQL runs it");
        }
        return configured;
    }

    /** Reads the configured data directory. A person or a program may stand in any other one, so the working directory does not count. */
    public static Origin of(ClusterSettings cluster) {
        Path directory = cluster.dataDirectory();
        if (directory == null) {
            throw new UsageError(
                    "cluster " + cluster.name() + " has no data directory in the configuration",
                    "set cluster." + cluster.name() + ".data-directory");
        }
        return read(directory);
    }

    static Origin read(Path directory) {
        ClusterIdentity found = whole(directory, ClusterIdentity::read);
        return new Origin(
                directory, new SystemIdentifier(found.systemIdentifier()), found.segmentSize(), found.postgres());
    }

    /** Reads the control file as it is now; empty if the server is newer than all known versions. */
    Optional<PgControl> control() {
        try {
            return Optional.of(whole(directory, PgControl::read));
        } catch (NotInThisVersion newer) {
            return Optional.empty();
        }
    }

    private interface Reading<T> {
        T of(Path directory) throws IOException;
    }

    private static <T> T whole(Path directory, Reading<T> reading) {
        Path file = directory.resolve(PgControl.PATH);
        IntegrityFailed torn = null;
        for (int i = 0; i < READS; i++) {
            try {
                return reading.of(directory);
            } catch (NoSuchFileException e) {
                throw new UsageError(directory + " is not a data directory: it has no " + PgControl.PATH, e);
            } catch (IOException e) {
                throw new PostgresFailed("cannot read " + file + ": " + e, e);
            } catch (IntegrityFailed e) {
                torn = e;
            }
        }
        throw new IntegrityFailed(file + " cannot be read after " + READS + " attempts", torn);
    }

    /** Returns where earlier timelines end for this server, when it asks for a file of this timeline. See {@link FollowedTimeline}. */
    public BranchPoints branchPoints(TimelineId asked) {
        return FollowedTimeline.branchPoints(this, asked);
    }

    /** Returns whether a path, which may be relative to the data directory, leads into {@code pg_wal}. */
    boolean isInWal(Path file) {
        return directory
                .resolve(file)
                .toAbsolutePath()
                .normalize()
                .startsWith(directory.resolve("pg_wal").toAbsolutePath().normalize());
    }

    /** Returns whether the server needs no repository for the history of a timeline. The first one has none. */
    boolean knowsHistory(TimelineId timeline) {
        return timeline.equals(TimelineId.FIRST)
                || LocalHistories.in(directory)
                        .sound(timeline)
                        .filter(own -> !own.ancestors().isEmpty())
                        .isPresent();
    }

    /**
     * Returns whether this is the last request of a promotion. PostgreSQL has removed {@code standby.signal}, though not a {@code recovery.signal}
     * beside it, and asks for the history of its old timeline. Source: PostgreSQL 17, {@code StartupXLOG} (xlog.c).
     */
    boolean endsPromotionWith(WalFileName file) {
        if (!(file instanceof WalFileName.History) || isStandby()) {
            return false;
        }
        return PostmasterPid.ifReadable(directory)
                .filter(server -> Files.notExists(directory.resolve("recovery.signal"))
                        || (server.isReady() && knowsHistory(file.timeline())))
                .flatMap(server -> control())
                .filter(control -> control.state() == DatabaseState.IN_ARCHIVE_RECOVERY)
                .isPresent();
    }

    public boolean isStandby() {
        return Files.exists(directory.resolve("standby.signal"));
    }

    /**
     * Returns whether a request for promotion waits for the server. False proves nothing: PostgreSQL removes the file as soon as it has seen it, and
     * asks for more WAL after that. Source: PostgreSQL 17, {@code CheckForStandbyTrigger} (xlogrecovery.c).
     */
    boolean hasPromoteFile() {
        return Files.exists(directory.resolve("promote"));
    }
}
