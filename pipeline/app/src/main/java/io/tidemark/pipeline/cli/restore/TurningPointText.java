package io.tidemark.pipeline.cli.restore;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.search.before.Candidates;
import io.tidemark.pipeline.search.before.TurningPoint;
import io.tidemark.pipeline.search.find.SearchEnd;
import io.tidemark.pipeline.search.names.RemovedObject;
import io.tidemark.pipeline.search.names.RemovedObjects;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Prints what {@code restore --before} has found: what was lost, and how many transactions came after it. */
final class TurningPointText {
    private static final int MOST_NAMES = 8;

    private final TurningPoint point;

    TurningPointText(TurningPoint point) {
        this.point = point;
    }

    /** Returns the lines that name the transaction, and the end of the search. */
    List<String> found(ZoneId here) {
        return List.of(
                "before      " + words(point.removed(), here),
                "            LSN " + point.removed().lsn() + ", transaction "
                        + point.removed().xid(),
                "searched    " + point.searched().words());
    }

    /** Returns the lines that are printed before those of the plan. */
    List<String> lines(ZoneId here) {
        List<String> lines = new ArrayList<>(found(here));
        Instant until = point.laterUntil();
        lines.add(
                until == null
                        ? "without     nothing else: no other transaction was committed after that moment"
                        : "without     " + point.later()
                                + (point.later() == 1 ? " transaction that was" : " transactions that were")
                                + " committed after that moment, until " + TargetTime.print(until, here));
        for (TurningPoint.Other other : point.others()) {
            lines.add("earlier     " + words(other.removed(), here) + ": --lsn " + other.position()
                    + " --exclusive instead of --before");
        }
        return lines;
    }

    static String words(RemovedObjects removed, ZoneId here) {
        RemovedObject first = removed.objects().get(0);
        String names = removed.objects().stream()
                .limit(MOST_NAMES)
                .map(RemovedObject::toString)
                .collect(Collectors.joining(", "));
        int more = removed.objects().size() - MOST_NAMES;
        String database = removed.databaseName();
        Instant time = removed.time();
        long rows = Candidates.rows(removed);
        String what = first.how().isOfRows()
                ? rows + (rows == 1 ? " row of " : " rows of ")
                : removed.isDatabase() ? "database " : "";
        return what
                + names
                + (more > 0 ? " and " + more + " more" : "")
                + ((first.how().isOfRows() ? rows : removed.objects().size()) == 1 ? " was " : " were ")
                + first.how()
                + (removed.isDatabase() || database == null ? "" : " in database " + database)
                + (time == null ? "" : " at " + TargetTime.print(time, here));
    }

    /** The same as {@code --json} prints it. */
    record Report(
            @Json.Inline Removal removal,
            String repository,
            long laterTransactions,
            @Nullable Instant laterUntil,
            List<Removal> earlier,
            SearchEnd searched) {}

    record Removal(
            Lsn lsn,
            long xid,
            @Nullable Instant time,
            @Nullable String database,
            List<Removed> objects,
            Lsn position) {}

    record Removed(
            RemovedObject.How what,
            long oid,
            @Nullable String schema,
            @Nullable String name,
            @Json.IfPresent @Nullable Long rows,
            @Json.IfPresent @Nullable String column) {}

    Report report() {
        List<Removal> earlier = point.others().stream()
                .map(other -> removal(other.removed(), other.position()))
                .toList();
        return new Report(
                removal(point.removed(), point.position()),
                point.repository(),
                point.later(),
                point.laterUntil(),
                earlier,
                point.searched());
    }

    private static Removal removal(RemovedObjects removed, Lsn position) {
        List<Removed> objects = removed.objects().stream()
                .map(one -> new Removed(
                        one.how(),
                        one.oid(),
                        one.schema(),
                        one.name(),
                        one.how().isOfRows() ? Long.valueOf(one.rows()) : null,
                        one.column()))
                .toList();
        return new Removal(removed.lsn(), removed.xid(), removed.time(), removed.databaseName(), objects, position);
    }
}
