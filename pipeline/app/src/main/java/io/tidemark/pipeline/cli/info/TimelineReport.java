package io.tidemark.pipeline.cli.info;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsal;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.search.find.LogEvent;
import io.tidemark.pipeline.search.timeline.RecoveryMap;
import io.tidemark.pipeline.search.timeline.RepositoryMap;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The JSON of {@code timeline} for one repository, with all known facts. */
record TimelineReport(
        String cluster,
        String repository,
        @Json.IfPresent @Message @Nullable String error,
        @Json.Inline @Nullable Read read) {

    static TimelineReport of(RepositoryMap repository) {
        RecoveryMap map = repository.map();
        return new TimelineReport(
                repository.cluster(),
                repository.repository(),
                repository.problem(),
                map == null
                        ? null
                        : new Read(
                                map.at(),
                                map.newest().map(RecoveryMap.Span::from).orElse(null),
                                map.newest().map(RecoveryMap.Span::until).orElse(null),
                                map.lastCommit().orElse(null),
                                map.lanes().stream()
                                        .map(lane -> Timeline.of(map, lane))
                                        .toList(),
                                map.doubts().stream().map(Object::toString).toList(),
                                map.damage(),
                                map.rehearsals().last(),
                                map.production().problem().orElse(null)));
    }

    record Read(
            Instant at,
            @Nullable Instant recoverableFrom,
            @Nullable Instant recoverableUntil,
            @Nullable Instant lastCommit,
            List<Timeline> timelines,
            @Message List<String> doubts,
            List<String> damage,
            @Nullable Rehearsal lastRehearsal,
            @Json.IfPresent @Message @Nullable String productionProblem) {}

    record Timeline(
            SystemIdentifier system,
            long timeline,
            @Json.IfPresent @Nullable Boolean abandoned,
            @Json.Inline @Nullable Fork fork,
            @Nullable Instant from,
            @Nullable Instant lastCommit,
            List<RecoveryMap.Span> recoverable,
            List<RecoveryMap.Gap> gaps,
            List<Backup> backups,
            List<Point> restorePoints,
            List<Rotation> keyRotations,
            List<LogEvent.Shown> drops) {
        static Timeline of(RecoveryMap map, RecoveryMap.Lane lane) {
            RecoveryMap.Fork fork = lane.fork();
            return new Timeline(
                    lane.system(),
                    lane.timeline().number(),
                    map.isAbandoned(lane) ? true : null,
                    fork == null ? null : new Fork(fork.parent().number(), fork.lsn(), fork.left(), fork.promoted()),
                    lane.from(),
                    lane.lastCommit(),
                    lane.spans(),
                    lane.gaps(),
                    lane.backups().stream()
                            .map(one -> new Backup(
                                    one.label(),
                                    one.kind(),
                                    one.end(),
                                    lane.isRestorable(one.end()),
                                    one.expiring(),
                                    one.note()))
                            .toList(),
                    lane.restorePoints().stream()
                            .map(one -> new Point(one.name(), one.at(), one.lsn(), lane.isRestorable(one.at())))
                            .toList(),
                    lane.keyRotations().stream()
                            .map(one -> new Rotation(one.at(), one.node().name(), one.provider(), one.key()))
                            .toList(),
                    lane.drops().stream().map(LogEvent::shown).toList());
        }
    }

    record Fork(long parent, Lsn parentLeftAt, Instant parentLeft, Instant promoted) {}

    record Backup(
            BackupLabel label,
            BackupKind kind,
            Instant finished,
            boolean recoverable,
            @Nullable Instant expires,
            @Json.IfPresent @Nullable String note) {}

    record Point(String name, Instant time, Lsn lsn, boolean recoverable) {}

    record Rotation(Instant time, String node, String provider, String key) {}
}
