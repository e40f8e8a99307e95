package io.tidemark.pipeline.daemon.schedule;

import static java.util.Objects.requireNonNullElse;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.config.CheckRules;
import io.tidemark.pipeline.check.health.RecoveryTime;
import io.tidemark.pipeline.daemon.metrics.Standing;
import io.tidemark.pipeline.daemon.schedule.Timetable.Slot;
import io.tidemark.pipeline.postgres.pgwal.WalDirectory;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.production.Outlook;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.repository.catalog.timeline.WalReach;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides when the WAL since the newest backup is about to break the RTO. It does no I/O.
 *
 * @param newest backup of production
 * @param walBytes how much WAL a recovery would replay now
 * @param mostBytes how much it can replay within the RTO
 */
record ExtraBackups(Header newest, long walBytes, long mostBytes) {

    /** The service sees new WAL up to 5 seconds late, looks at its jobs every 10, and then starts a process. */
    private static final Duration UNTIL_IT_BEGINS = Duration.ofSeconds(20);

    /** Returns the extra backup that is due. Its time is that of the backup after which it is needed. */
    static Optional<Slot> due(Standing.Cluster cluster, Instant now) {
        CheckRules rules = cluster.settings().check();
        return cluster.repositories().stream()
                .map(Standing.Repository::observed)
                .flatMap(one -> Stream.ofNullable(one.outlook()))
                .flatMap(outlook -> of(outlook, cluster).stream())
                .max(Comparator.comparingLong(one -> one.mostBytes - one.walBytes))
                .filter(best -> best.isDue(
                        rules.extraPercent(), requireNonNullElse(cluster.wal().bytesPerSecond(), 0.0), now))
                .map(best -> new Slot(best.newest.label().time(), BackupKind.EXTRA));
    }

    /** While nobody knows which server is production, another backup would only add to the doubt. */
    private static Optional<ExtraBackups> of(Outlook outlook, Standing.Cluster cluster) {
        Duration rto = cluster.settings().check().rto();
        RecoveryWindow window = outlook.window();
        WalReach replay = window == null ? null : window.replay();
        if (rto == null || replay == null || outlook.doubt() != null) {
            return Optional.empty();
        }
        Optional<Lsn> written = Optional.ofNullable(cluster.wal().directory()).map(WalDirectory::written);
        return outlook.production()
                .among(outlook.systems())
                .flatMap(system -> system.keptBackups().stream().findFirst())
                .flatMap(newest -> {
                    Lsn archived = replay.end(newest.cluster().segmentSize());
                    long wal =
                            written.filter(archived::isBefore).orElse(archived).distanceFrom(newest.redo());
                    return RecoveryTime.of(outlook, cluster.quickest()).stream()
                            .map(time -> time.walBytesWithin(rto))
                            .max(Long::compare)
                            .map(most -> new ExtraBackups(newest, wal, most));
                });
    }

    /**
     * Whether a backup must begin now, so that it has ended before there is too much WAL.
     *
     * @param percent how much of the time extra backups may take
     * @param recentRate of the WAL, in bytes a second
     */
    boolean isDue(int percent, double recentRate, Instant now) {
        long segment = newest.cluster().segmentSize().bytes();
        Instant begun = newest.label().time();
        Duration took = Duration.between(
                begun, Collections.max(List.of(begun, newest.stop().time())));
        if (percent == 0
                || mostBytes < segment
                || walBytes <= segment
                || newest.backup() == BackupKind.EXTRA
                        && now.isBefore(begun.plus(took).plus(rest(took, percent)))) {
            return false;
        }
        double rate = Math.max(
                recentRate,
                (double) walBytes / Math.max(1, Duration.between(begun, now).toSeconds()));
        // The next backup may take twice as long as the last one. The segment that the server is writing counts too.
        return walBytes + segment + rate * took.plus(took).plus(UNTIL_IT_BEGINS).toSeconds() >= mostBytes;
    }

    /** Returns the pause after a backup with which it has taken only this much of the time. */
    static Duration rest(Duration took, int percent) {
        return Duration.ofMillis(took.toMillis() * (100 - percent) / percent);
    }
}
