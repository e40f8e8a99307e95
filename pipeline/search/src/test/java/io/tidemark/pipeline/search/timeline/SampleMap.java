package io.tidemark.pipeline.search.timeline;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.production.Production;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsals;
import io.tidemark.pipeline.repository.catalog.stops.GapCause;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Backup;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Fork;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Gap;
import io.tidemark.pipeline.search.timeline.RecoveryMap.KeyRotation;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Lane;
import io.tidemark.pipeline.search.timeline.RecoveryMap.RestorePoint;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Span;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The map of a cluster over three weeks, with two promotions, a gap, five backups and a key rotation. */
public final class SampleMap {
    public static final SystemIdentifier SYSTEM = SystemIdentifier.parse("7710995161739907408");
    public static final Instant NOW = Instant.parse("2026-11-22T18:02:11Z");

    private SampleMap() {}

    public static Instant at(String dayAndTime) {
        return Instant.parse("2026-11-" + dayAndTime + ":00Z");
    }

    private static Backup backup(String at, BackupKind kind) {
        return new Backup(BackupLabel.of(at(at), 0xa1b2c3), kind, at(at), null, null);
    }

    public static RestorePoint point(String at, String name) {
        return new RestorePoint(at(at), new Lsn(at(at).getEpochSecond()), name);
    }

    private static Lane first(List<RestorePoint> points) {
        WalSegmentName missing = WalSegmentName.parse("0000000100000012000000A4");
        return new Lane(
                SYSTEM,
                TimelineId.FIRST,
                null,
                at("01T02:00"),
                at("16T09:12"),
                List.of(new Span(at("01T02:14"), at("06T21:40")), new Span(at("08T02:15"), at("16T09:12"))),
                List.of(new Gap(at("06T21:40"), at("07T13:05"), missing, missing, 1, GapCause.MISSING)),
                List.of(
                        backup("01T02:14", BackupKind.FULL),
                        backup("08T02:15", BackupKind.FULL),
                        backup("11T02:06", BackupKind.INCREMENTAL)),
                points,
                List.of());
    }

    /** Returns the map of several years: a new timeline each quarter, with a backup each day and many restore points. */
    public static RepositoryMap ofYears() {
        List<Lane> lanes = new ArrayList<>();
        for (int id = 1; id <= 14; id++) {
            Instant begin = NOW.minus(Duration.ofDays((15 - id) * 90L));
            Instant end = begin.plus(Duration.ofDays(90));
            List<Backup> backups = new ArrayList<>();
            List<RestorePoint> points = new ArrayList<>();
            for (int hours = 0; hours < 90 * 24; hours += 6) {
                Instant at = begin.plus(Duration.ofHours(hours));
                points.add(new RestorePoint(at, new Lsn(at.getEpochSecond()), "job " + hours));
                if (hours % 24 == 0) {
                    backups.add(new Backup(BackupLabel.of(at, hours), BackupKind.INCREMENTAL, at, null, null));
                }
            }
            lanes.add(new Lane(
                    SYSTEM,
                    TimelineId.of(id),
                    id == 1 ? null : new Fork(TimelineId.of(id - 1), new Lsn(begin.getEpochSecond()), begin, begin),
                    begin,
                    end,
                    List.of(new Span(begin, end)),
                    List.of(),
                    backups,
                    points,
                    List.of()));
        }
        return new RepositoryMap(
                "years",
                "s3",
                ClusterHints.NONE,
                map(lanes, new Span(lanes.get(0).spans().get(0).from(), NOW)),
                null);
    }

    /** @param points restore points on the first timeline */
    public static RepositoryMap of(String cluster, List<RestorePoint> points) {
        Lane second = new Lane(
                SYSTEM,
                TimelineId.of(2),
                new Fork(TimelineId.FIRST, Lsn.parse("13/4A0012F8"), at("12T14:31"), at("12T14:33")),
                at("12T14:33"),
                at("18T22:10"),
                List.of(new Span(at("12T14:33"), at("18T22:10"))),
                List.of(),
                List.of(backup("15T02:14", BackupKind.FULL)),
                List.of(point("14T16:00", "before-release-4.2"), point("17T09:30", "schema v18")),
                List.of(new KeyRotation(at("16T11:00"), new Node("db2"), "vault", "shop-2026-11")));
        Lane third = new Lane(
                SYSTEM,
                TimelineId.of(3),
                new Fork(TimelineId.of(2), Lsn.parse("15/7C1200A0"), at("17T12:00"), at("18T22:31")),
                at("18T22:31"),
                Instant.parse("2026-11-22T18:01:58Z"),
                List.of(new Span(at("18T22:31"), Instant.parse("2026-11-22T18:01:58Z"))),
                List.of(),
                List.of(backup("22T02:14", BackupKind.FULL)),
                List.of(point("20T08:00", "month end")),
                List.of());
        return new RepositoryMap(
                cluster,
                "nas",
                ClusterHints.NONE,
                map(
                        List.of(first(points), second, third),
                        new Span(at("08T02:15"), third.spans().get(0).until())),
                null);
    }

    public static RecoveryMap map(List<Lane> lanes, @Nullable Span window) {
        return new RecoveryMap(NOW, lanes, List.of(), Map.of(), Rehearsals.NONE, List.of(), Production.NONE, window);
    }
}
