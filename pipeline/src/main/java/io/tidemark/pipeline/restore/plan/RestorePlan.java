package io.tidemark.pipeline.restore.plan;

import com.google.gson.JsonObject;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.BackupLabel;
import io.tidemark.pipeline.catalog.manifest.BackupKind;
import io.tidemark.pipeline.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.catalog.timeline.WalReach;
import io.tidemark.pipeline.event.Progress;
import io.tidemark.pipeline.restore.Restore;
import io.tidemark.pipeline.restore.RestoreRequest;
import io.tidemark.pipeline.restore.RestoreSource;
import io.tidemark.pipeline.restore.branch.WalBranch;
import io.tidemark.pipeline.restore.directory.OldWalCheck;
import io.tidemark.pipeline.restore.directory.ReplacedCluster;
import io.tidemark.pipeline.restore.directory.TargetDirectory;
import io.tidemark.pipeline.restore.files.Places;
import io.tidemark.pipeline.restore.history.Restorable;
import io.tidemark.pipeline.restore.history.TargetChoice;
import io.tidemark.pipeline.restore.log.RecoveryStop;
import io.tidemark.pipeline.restore.log.WalAsFound;
import io.tidemark.pipeline.restore.server.ServerSetting;
import io.tidemark.pipeline.restore.server.StartCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * What a restore will do. {@link Restore#plan} has found every pack and every WAL segment on the way to the target by name, has looked
 * at every directory, and found that the restore is possible. What is in packs and segments is checked when they are read. The plan is printed, and then {@link Restore#run} carries it out as
 * it is.
 *
 * @param draft the first half of the plan: backup, timelines and WAL
 * @param survey what the manifest of the backup says
 * @param places the directories that the files go to
 * @param start how the restore treats what lies in the data directory
 * @param repositories the names of the repositories that {@code restore_command} will ask for WAL
 * @param settings what the restore writes into {@code postgresql.auto.conf}
 * @param notes what the user should know before the restore begins
 * @param keys null for a cluster that pg_tde does not encrypt
 * @param databases which databases come back without their data
 * @param old what becomes of the cluster that the restore replaces
 */
public record RestorePlan(
        RestoreRequest request,
        Draft draft,
        ManifestSurvey survey,
        Places places,
        TargetDirectory.Start start,
        List<String> repositories,
        List<ServerSetting> settings,
        List<String> notes,
        @Nullable PlannedKeys keys,
        DatabaseChoice databases,
        ReplacedCluster old) {
    private static final long STORED_BYTES_OF_STEP = 512 << 10;

    public RestorePlan {
        repositories = List.copyOf(repositories);
        settings = List.copyOf(settings);
        notes = List.copyOf(notes);
    }

    /**
     * The first half of a plan, which {@link RestorePlanner} makes for each repository: where the restore begins and how far
     * recovery can go.
     *
     * @param source the repository that the backup is read from
     * @param system everything that the repository has of the cluster
     * @param choice the backup, and the timelines from there to the target
     * @param tree all timelines of the cluster, one line of text for each
     * @param wal how far the archived WAL goes without a gap, from the redo position of the backup on
     * @param end how far recovery can go, with the WAL that lies in the backup itself
     * @param until recovery reaches the target before this position. The same as {@code end} if only the WAL tells where the
     *     target lies
     * @param lastArchived when the last segment of {@code wal} was archived; null if there is none
     * @param lastCommit when the last transaction in this WAL ended; null if none did, or if the WAL cannot be read
     * @param asFound all segments that are stored under pg_tde's encryption
     * @param branch which content recovery follows, if WAL was archived with several contents
     * @param stop the record at which recovery stops, as far as the archived WAL tells it
     * @param notes what the user should know
     */
    public record Draft(
            RestoreSource source,
            Restorable system,
            TargetChoice.Choice choice,
            List<String> tree,
            WalReach wal,
            Lsn end,
            Lsn until,
            @Nullable Instant lastArchived,
            @Nullable Instant lastCommit,

            WalAsFound asFound,
            WalBranch branch,
            RecoveryStop stop,
            List<String> notes) {
        public Draft {
            tree = List.copyOf(tree);
            notes = List.copyOf(notes);
        }

        Draft with(RecoveryStop other) {
            return new Draft(
                    source,
                    system,
                    choice,
                    tree,
                    wal,
                    end,
                    until,
                    lastArchived,
                    lastCommit,
                    asFound,
                    branch,
                    other,
                    notes);
        }

        /** The timelines that recovery goes along. */
        public TimelinePath path() {
            return choice.path();
        }

        public WalSegmentSize segmentSize() {
            return backup().cluster().segmentSize();
        }

        public Header backup() {
            return choice.backup();
        }

        /** Returns the last segment up to which the repository alone has the WAL. Null if it lacks the first one. */
        public @Nullable WalSegmentName archivedThrough() {
            return system.unarchived().archivedThrough(wal, path(), segmentSize());
        }

        /**
         * Returns where recovery must end so that it does not leave its timelines. Empty if it cannot leave them.
         *
         * <p>The last timeline may have no WAL in the archive yet, while the timeline before it has WAL beyond the point where
         * the last one began. PostgreSQL would go on with that WAL: it looks only at where a timeline begins, and not at where
         * the earlier one ends. Source: PostgreSQL 17, {@code XLogFileReadAnyTLI} (xlogrecovery.c).
         */
        public Optional<Lsn> requiredEnd() {
            WalSegmentSize size = segmentSize();
            WalSegmentName missing = choice.path().segmentAt(wal.end(size), size);
            WalSegmentName through = wal.through();
            TimelineId at = through == null ? backup().timeline() : through.timeline();
            return choice.path().legs().stream()
                    .filter(leg -> leg.timeline().compareTo(at) >= 0
                            && leg.timeline().compareTo(missing.timeline()) < 0
                            && system.wal().contains(missing.withTimeline(leg.timeline())))
                    .reduce((older, newer) -> newer)
                    .flatMap(leg -> Optional.ofNullable(leg.end()));
        }
    }

    /** The repository that the backup is read from. */
    public RestoreSource source() {
        return draft.source();
    }

    public BackupLabel backup() {
        return draft.backup().label();
    }

    /** The new data directory, with all links resolved. */
    public Path directory() {
        return places.root();
    }

    /** The size of all files together, for the {@link Progress}. */
    public long bytes() {
        return survey.bytes();
    }

    public long files() {
        return survey.files();
    }

    /**
     * Returns after how many stored bytes the {@link Progress} counts one more step. Chunks that compress badly take longer, so
     * they count more. If only a part of the chunks is read, their number is not known before, and each chunk counts as one
     * step.
     */
    public long storedBytesOfStep() {
        boolean all = draft.backup().backup() == BackupKind.FULL
                && start != TargetDirectory.Start.STOPPED_CLUSTER
                && databases.leftOut().isEmpty();
        return all ? STORED_BYTES_OF_STEP : Long.MAX_VALUE;
    }

    /**
     * The number of steps for the {@link Progress}: one for each small file and for each chunk of a large one, and more for
     * large chunks.
     */
    public long steps() {
        return survey.steps() + storedBytes() / storedBytesOfStep();
    }

    /** The size of the plan's packs in the repository. The restore fetches at most so many bytes for the files. */
    public long storedBytes() {
        return survey.packs().values().stream()
                .mapToLong(pack -> pack.objectLength())
                .sum();
    }

    /** The last WAL segment in the repository that recovery can use. Empty if there is none. */
    public Optional<String> through() {
        return Optional.ofNullable(draft.archivedThrough()).map(Object::toString);
    }

    /**
     * Returns the command that starts the restored server on this host. Blocks.
     *
     * @param clusters the directory in which Debian keeps the configuration of its clusters, {@code /etc/postgresql}
     */
    public String startCommand(Path clusters) {
        return new StartCommand(clusters).of(this);
    }

    /** Fails if the target was searched in the archive, and the old cluster's WAL may drop something later. Blocks. */
    public Mono<Void> requireNoLaterDrop() {
        return Mono.<Void>fromCallable(() -> {
                    OldWalCheck.requireNoLaterDrop(draft.system().unarchived());
                    return null;
                })
                .onErrorMap(IOException.class, OldWalCheck::unreadable);
    }

    /** Returns the plan as text, line by line. */
    public List<String> lines(ZoneId here) {
        return PlanReport.lines(this, here);
    }

    /** Returns the plan as one JSON object. */
    public JsonObject json() {
        return PlanReport.json(this);
    }
}
