package io.tidemark.pipeline.maintenance.retention;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.TimelineHistory.Ancestor;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.needs.DatedBackup;
import io.tidemark.pipeline.repository.catalog.needs.KnownTimeline;
import io.tidemark.pipeline.repository.catalog.needs.SystemTimeline;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A simulated cluster with its repository. It writes one segment an hour, is backed up, fails over, is recovered to earlier
 * moments, and is upgraded. It knows for each of its moments what a recovery needs.
 */
final class LivingCluster {
    private static final long SEGMENT = 16L << 20;

    /** The backups that the repository has now, without those that were removed. */
    final List<DatedBackup> backups = new ArrayList<>();

    final Set<Segment> segments = new HashSet<>();
    final List<Moment> moments = new ArrayList<>();

    private final Map<String, Instant> written = new HashMap<>();
    private final Map<String, TimelineHistory> histories = new HashMap<>();
    private Instant now;
    private long systems = 1;
    private SystemIdentifier system = new SystemIdentifier(1);
    private TimelineHistory history = TimelineHistory.none(TimelineId.FIRST);
    private Lsn position = new Lsn(SEGMENT + SEGMENT / 2);

    /** The state of the cluster at one time. */
    record Moment(Instant time, SystemIdentifier system, TimelineHistory history, Lsn position) {}

    record Segment(SystemIdentifier system, TimelineId timeline, long number) {}

    LivingCluster(Instant born) {
        now = born;
        histories.put(key(), history);
    }

    Instant now() {
        return now;
    }

    /** Writes WAL for one hour. */
    void live() {
        now = now.plus(Duration.ofHours(1));
        segments.add(new Segment(system, history.timeline(), position.value() / SEGMENT));
        written.put(key(), now);
        position = position.plus(SEGMENT);
        moments.add(new Moment(now, system, history, position));
        segments.add(new Segment(system, history.timeline(), position.value() / SEGMENT));
    }

    DatedBackup backUp() {
        Lsn redo = position;
        live();
        DatedBackup backup = new DatedBackup(
                BackupLabel.of(now, backups.size()), system, history.timeline(), redo, position, now, false);
        backups.add(backup);
        return backup;
    }

    void hold(DatedBackup backup) {
        backups.remove(backup);
        backups.add(new DatedBackup(
                backup.label(),
                backup.system(),
                backup.timeline(),
                backup.redo(),
                backup.stop(),
                backup.stopped(),
                true));
    }

    /** Continues on a new timeline from the given moment, as after the promotion of a standby or a recovery. */
    void goOnFrom(Moment moment) {
        List<Ancestor> ancestors = new ArrayList<>(moment.history().ancestors());
        ancestors.add(new Ancestor(moment.history().timeline(), moment.position()));
        system = moment.system();
        history = new TimelineHistory(TimelineId.of(newestTimeline() + 1), ancestors);
        position = moment.position();
        histories.put(key(), history);
        live();
    }

    void upgrade() {
        system = new SystemIdentifier(++systems);
        history = TimelineHistory.none(TimelineId.FIRST);
        histories.put(key(), history);
        position = new Lsn((position.value() / SEGMENT + 1) * SEGMENT + 40);
    }

    /** Returns the timelines as the repository's catalog does. */
    List<KnownTimeline> timelines() {
        return histories.entrySet().stream()
                .map(entry -> new KnownTimeline(
                        SystemIdentifier.parse(entry.getKey().split("/")[0]),
                        entry.getValue().timeline(),
                        entry.getValue(),
                        written.get(entry.getKey())))
                .toList();
    }

    /** Removes immediately what the decision does not keep. */
    void remove(RetentionDecision decision) {
        decision.verdicts().stream()
                .filter(verdict -> !verdict.kept())
                .forEach(verdict -> backups.remove(verdict.backup()));
        segments.removeIf(segment -> {
            Lsn start = new Lsn(segment.number() * SEGMENT);
            return !decision.needsWal(segment.system(), segment.timeline(), start, start.plus(SEGMENT));
        });
    }

    /** Returns whether the repository has a backup and all WAL that leads from it to the moment. */
    boolean canRecover(Moment moment) {
        return backups.stream()
                .anyMatch(backup -> backup.system().equals(moment.system())
                        && !backup.stopped().isAfter(moment.time())
                        && leadsTo(backup, moment)
                        && segments.containsAll(path(backup, moment)));
    }

    /** Returns whether the repository has the WAL that the backup itself needs. */
    boolean canRestore(DatedBackup backup) {
        for (long i = backup.redo().value() / SEGMENT; i <= backup.stop().value() / SEGMENT; i++) {
            if (!segments.contains(new Segment(backup.system(), backup.timeline(), i))) {
                return false;
            }
        }
        return true;
    }

    private static boolean leadsTo(DatedBackup backup, Moment moment) {
        return backup.timeline().equals(moment.history().timeline())
                ? !backup.stop().isAfter(moment.position())
                : moment.history()
                        .endOf(backup.timeline())
                        .filter(end -> !end.isBefore(backup.stop()))
                        .isPresent();
    }

    private static List<Segment> path(DatedBackup backup, Moment moment) {
        List<Segment> path = new ArrayList<>();
        for (long i = backup.redo().value() / SEGMENT; i <= moment.position().value() / SEGMENT; i++) {
            Lsn first = i == backup.redo().value() / SEGMENT ? backup.redo() : new Lsn(i * SEGMENT);
            path.add(new Segment(moment.system(), moment.history().ownerOf(first), i));
        }
        return path;
    }

    private long newestTimeline() {
        return histories.entrySet().stream()
                .filter(entry -> entry.getKey().startsWith(system + "/"))
                .mapToLong(entry -> entry.getValue().timeline().number())
                .max()
                .orElse(0);
    }

    private String key() {
        return system + "/" + history.timeline();
    }

    SystemTimeline latest() {
        return new SystemTimeline(system, history.timeline());
    }
}
