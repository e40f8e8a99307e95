package io.tidemark.pipeline.check.health;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.postgres.ArchiverState;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import io.tidemark.pipeline.postgres.pgwal.WalDirectory;
import io.tidemark.pipeline.repository.catalog.production.Outlook;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.repository.filling.FillingStatus;
import io.tidemark.pipeline.runtime.cluster.FirstBackup;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What one command or the service has seen of a cluster. Null means that it has not seen the thing.
 *
 * @param unstored the look for commits that no required repository has
 * @param reported what the observer knows by its own work, such as a job that has failed
 * @param quickest way to recover that the observer's host has
 */
public record Observation(
        Observer by,
        ClusterSettings cluster,
        Instant now,
        Wal wal,
        List<Repository> repositories,
        @Nullable Unstored unstored,
        List<Reported> reported,
        FirstBackup.State firstBackup,
        RecoveryTime.Way quickest) {
    public enum Observer {
        INFO,
        CHECK,
        SERVICE
    }

    /**
     * @param waiting as the server or the directory has it
     * @param filling that of the same data directory
     */
    public record Wal(
            @Nullable WalDirectory directory,
            @Nullable WaitingWal waiting,
            @Nullable ArchiverState archiver,
            @Nullable FillingStatus filling) {
        public static Wal in(@Nullable WalDirectory directory, @Nullable FillingStatus filling) {
            return new Wal(directory, directory == null ? null : directory.waiting(), null, filling);
        }
    }

    /**
     * @param failure why it cannot be read; the outlook is null then
     * @param freeBytes -1 if that is not known
     */
    public record Repository(
            String name,
            Requirement requirement,
            @Nullable Outlook outlook,
            @Nullable Throwable failure,
            long freeBytes) {
        public boolean isRequired() {
            return requirement == Requirement.REQUIRED;
        }

        public Optional<RecoveryWindow> window() {
            return Optional.ofNullable(outlook).map(Outlook::window);
        }

        @Override
        public String toString() {
            return "repository \"" + name + "\"";
        }
    }

    /**
     * @param age of the oldest such commit at the time of the look; zero if there is none
     * @param unknown why the look has failed; null if it has not
     */
    public record Unstored(Duration age, @Nullable String unknown) {}

    /** @param problem null if the thing is in order */
    public record Reported(
            Concern concern, String subject, @Nullable String problem) {}

    /** Returns the required repositories, or all if none is required. */
    List<Repository> required() {
        return repositories.stream()
                .filter(one -> one.isRequired() || repositories.stream().noneMatch(Repository::isRequired))
                .toList();
    }
}
