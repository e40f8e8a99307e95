package io.tidemark.pipeline.search.timeline;

import io.tidemark.pipeline.repository.catalog.stops.GapCause;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Backup;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Gap;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Lane;
import io.tidemark.pipeline.search.timeline.RestoreLines.Stretch;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Something that happened on a timeline, as text for one line or one row of a table.
 *
 * @param until the end of a period; null for a single moment
 * @param brief short text for a picture. Like {@code detail}, it can contain names that users chose, so it must be escaped.
 * @param command restores this moment; empty if that is not possible
 * @param extract the {@code tidemark extract} command for a dropped table or schema; empty if the row has no such command
 */
public record LaneRow(
        Instant at, @Nullable Instant until, Kind kind, String brief, String detail, String command, String extract) {

    private LaneRow(Instant at, @Nullable Instant until, Kind kind, String brief, String detail, String command) {
        this(at, until, kind, brief, detail, command, "");
    }

    /** The newest 20 of each kind get a row each. The older ones are only counted. */
    private static final int MOST = 20;

    private static final DateTimeFormatter DAY =
            DateTimeFormatter.ofPattern("yyyy-MM-dd", Locale.ROOT).withZone(ZoneId.systemDefault());

    public enum Kind {
        RESTORABLE("can be restored"),
        GAP("gap"),
        BACKUP("backup"),
        RESTORE_POINT("restore point"),
        DROP("drop"),
        KEY_ROTATION("key rotation"),
        LAST_COMMIT("last commit");

        private final String word;

        Kind(String word) {
            this.word = word;
        }

        @Override
        public String toString() {
            return word;
        }

        private String many() {
            return this == RESTORABLE ? "stretches that can be restored" : word + "s";
        }
    }

    /** Returns what happened on a timeline, ordered by time. If there are many of one kind, the older ones share one row. */
    public static List<LaneRow> of(RestoreLines lines, Lane lane) {
        Map<Kind, List<LaneRow>> kinds = new EnumMap<>(Kind.class);
        all(lines, lane)
                .forEach(row -> kinds.computeIfAbsent(row.kind(), kind -> new ArrayList<>())
                        .add(row));
        return kinds.entrySet().stream()
                .flatMap(entry -> newest(entry.getKey(), entry.getValue()).stream())
                .sorted(Comparator.comparing(LaneRow::at).thenComparing(LaneRow::kind))
                .toList();
    }

    /** Returns every event, with each kind ordered by time. */
    public static List<LaneRow> all(RestoreLines lines, Lane lane) {
        List<LaneRow> rows = new ArrayList<>();
        lines.of(lane).forEach(stretch -> rows.add(of(stretch)));
        lane.gaps().forEach(gap -> rows.add(of(gap)));
        lane.backups()
                .forEach(backup -> rows.add(new LaneRow(
                        backup.end(), null, Kind.BACKUP, backup.kind().toString(), text(lane, backup), "")));
        lane.pointsOfUsers()
                .forEach(point -> rows.add(new LaneRow(
                        point.at(),
                        null,
                        Kind.RESTORE_POINT,
                        point.name(),
                        point.name(),
                        lane.isRestorable(point.at()) ? lines.to(lane, point) : "")));
        lane.keyRotations()
                .forEach(key -> rows.add(new LaneRow(
                        key.at(),
                        null,
                        Kind.KEY_ROTATION,
                        "key rotation",
                        "to principal key " + key.key() + " of " + key.provider() + ", node " + key.node(),
                        "")));
        lane.drops()
                .forEach(drop -> rows.add(new LaneRow(
                        drop.time(),
                        null,
                        Kind.DROP,
                        drop.words(),
                        drop.words(),
                        lane.isRestorable(drop.time()) ? lines.before(lane, drop) : "",
                        lane.isRestorable(drop.time()) ? lines.extract(lane, drop) : "")));
        Instant commit = lane.lastCommit();
        if (commit != null) {
            rows.add(new LaneRow(commit, null, Kind.LAST_COMMIT, "last commit", "archived last on this timeline", ""));
        }
        return rows;
    }

    private static List<LaneRow> newest(Kind kind, List<LaneRow> all) {
        int earlier = all.size() - MOST;
        if (earlier <= 1) {
            return all;
        }
        List<LaneRow> rows = new ArrayList<>(all.subList(earlier, all.size()));
        LaneRow last = all.get(earlier - 1);
        rows.add(
                0,
                new LaneRow(
                        all.get(0).at(),
                        last.until() == null ? last.at() : last.until(),
                        kind,
                        "",
                        earlier + " earlier " + kind.many(),
                        ""));
        return rows;
    }

    private static LaneRow of(Stretch stretch) {
        return new LaneRow(
                stretch.from(), stretch.until(), Kind.RESTORABLE, "", "every moment", stretch.at(stretch.until()));
    }

    private static LaneRow of(Gap gap) {
        String segments = gap.segments() == 1 ? gap.first().toString() : gap.first() + " to " + gap.last();
        String brief = switch (gap.cause()) {
            case MISSING, EXPIRED -> "WAL is missing";
            case DAMAGED -> "WAL is damaged";
            case MINIMAL -> "wal_level was minimal";
            case BREAK -> "WAL begins anew";
            case UNREADABLE -> "WAL cannot be read";
        };
        return new LaneRow(
                gap.from(),
                gap.until(),
                Kind.GAP,
                brief,
                gap.cause() != GapCause.MISSING
                        ? brief + ": " + segments
                        : gap.segments() + (gap.segments() == 1 ? " segment" : " segments") + " of WAL missing: "
                                + segments,
                "");
    }

    private static String text(Lane lane, Backup backup) {
        return backup.kind() + ", " + backup.label()
                + (backup.expiring() == null ? "" : ", deleted after " + DAY.format(backup.expiring()) + "")
                + (backup.expiring() != null || lane.isRestorable(backup.end())
                        ? ""
                        : ": cannot be restored, WAL that it needs is missing")
                + (backup.note() == null ? "" : "; note: " + backup.note());
    }
}
